// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package controlplane

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
	"syscall"
)

// firstPort and ports define a range below the kernel's ephemeral ports.
const firstPort, ports = 20_000, 10_000

// reservations keeps the sockets reachable, because the garbage collector would close them.
var reservations sync.Map

// FreeAddress returns an unused loopback host:port. The port is not ephemeral, so the kernel does
// not assign it to another socket while a server starts or restarts. Until this process exits, no
// other call returns the same port, in this process or another.
func FreeAddress(ctx context.Context) (string, error) {
	var err error
	offset := rand.IntN(ports)
	for i := range ports {
		var address string
		if address, err = reserve(ctx, firstPort+(offset+i)%ports); err == nil {
			return address, nil
		}
	}
	return "", fmt.Errorf("cannot find a free port from %d on: %w", firstPort, err)
}

// reserve uses the UDP port with the same number as a lock that all test processes share.
func reserve(ctx context.Context, port int) (string, error) {
	address := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	lock, err := (&net.ListenConfig{}).ListenPacket(ctx, "udp4", address)
	if err != nil {
		return "", err
	}
	if err := checkBindable(port); err != nil {
		return "", errors.Join(err, lock.Close())
	}
	reservations.Store(port, lock)
	return address, nil
}

// checkBindable binds the TCP port but does not listen on it. A child process that is forked at the
// same time holds a copy of the socket until it executes, and a listening copy would block the server.
func checkBindable(port int) error {
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		return err
	}
	syscall.CloseOnExec(socket)
	return errors.Join(
		syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1),
		syscall.Bind(socket, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}}),
		syscall.Close(socket),
	)
}
