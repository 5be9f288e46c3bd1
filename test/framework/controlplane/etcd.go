// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package controlplane

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
)

// CompactEtcd compacts etcd to its current revision, which expires older resource versions. The API
// server's watch cache still serves recent versions until it restarts.
func (c *ControlPlane) CompactEtcd(ctx context.Context) error {
	var current struct {
		Header struct {
			Revision json.Number `json:"revision"`
		} `json:"header"`
	}
	// The response for any key contains the store's revision.
	if err := c.callEtcd(ctx, "/v3/kv/range", map[string]any{"key": []byte{0}}, &current); err != nil {
		return fmt.Errorf("cannot find out etcd's revision: %w", err)
	}
	compaction := map[string]any{"revision": current.Header.Revision, "physical": true}
	if err := c.callEtcd(ctx, "/v3/kv/compaction", compaction, nil); err != nil {
		return fmt.Errorf("cannot compact etcd at revision %s: %w", current.Header.Revision, err)
	}
	return nil
}

// callEtcd sends a request to etcd's JSON gateway.
func (c *ControlPlane) callEtcd(ctx context.Context, path string, payload, result any) error {
	body, err := json.Marshal(payload)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.servers.Etcd.URL.String()+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s returned %s", path, response.Status)
	}
	if result == nil {
		return nil
	}
	return json.NewDecoder(response.Body).Decode(result)
}

// BackUpEtcd copies etcd's data into an empty directory. etcd is suspended meanwhile, so the copy is
// crash-consistent.
func (c *ControlPlane) BackUpEtcd(dir string) error {
	resume, err := suspend(c.binaries.etcd)
	if err != nil {
		return err
	}
	return errors.Join(os.CopyFS(dir, os.DirFS(c.servers.Etcd.DataDir)), resume())
}

// RestoreEtcd restarts the control plane from a backup, without bumping etcd's revision.
func (c *ControlPlane) RestoreEtcd(ctx context.Context, dir string) error {
	log, err := openLog(c.dir, "etcd")
	if err != nil {
		return err
	}
	defer log.Close()
	etcd := c.servers.Etcd
	etcd.Out, etcd.Err = log, log
	if c.manager != nil {
		err = c.manager.stop()
	}
	if err := errors.Join(err, c.StopAPIServer(), etcd.Stop()); err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(etcd.DataDir), os.CopyFS(etcd.DataDir, os.DirFS(dir)), etcd.Start()); err != nil {
		return fmt.Errorf("cannot restore etcd: %w: log: %s", err, tail(log.Name()))
	}
	if err := c.StartAPIServer(ctx); err != nil || c.manager == nil {
		return err
	}
	return c.runControllerManager(ctx)
}
