region: west
