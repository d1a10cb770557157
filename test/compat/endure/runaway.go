package main

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	runawayPrefix  = "/runaway/"
	runawayKeysMax = 200
	// One outbreak: so many callers at once, each with so many new keys.
	runawayCallers    = 1000
	runawayRounds     = 3
	runawayValueBytes = 2000
)

// Root sets the quota as `whitewater quota set` does.
func (p *phase) limitRunaway(root *client) {
	login := call(p, "login", func(ctx context.Context) (*clientv3.AuthenticateResponse, error) {
		return root.Authenticate(ctx, "root", p.Password)
	})
	change := fmt.Sprintf(`{"prefix_base64":%q,"keys_max":%d}`, base64.StdEncoding.EncodeToString([]byte(runawayPrefix)), runawayKeysMax)
	request, err := http.NewRequest(http.MethodPost, "https://"+p.Members[0].Endpoint+"/whitewater/quotas", strings.NewReader(change))
	must(err)
	request.Header.Set("Authorization", login.Token)
	pages := http.Client{Timeout: callTimeout, Transport: &http.Transport{TLSClientConfig: p.tlsConfig(), DisableKeepAlives: true}}
	response, err := pages.Do(request)
	must(err)
	defer response.Body.Close()
	if answer, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusOK {
		fail(fmt.Errorf("setting the quota: %s", answer))
	}
}

// From time to time a client creates keys as fast as it can. Its quota must stop it, and nothing else may refuse it or the others.
func (p *phase) startRunaway() {
	c := p.connect("runaway", p.Members...)
	p.every(min(p.duration/3, 30*time.Second), func() {
		var callers sync.WaitGroup
		for range runawayCallers / p.Slowdown {
			callers.Go(func() {
				for round := 0; round < runawayRounds && p.ctx.Err() == nil; round++ {
					p.putBeyondQuota(c)
				}
			})
		}
		callers.Wait()
		keys := call(p, "count of the runaway's keys", func(ctx context.Context) (*clientv3.GetResponse, error) {
			return c.Get(ctx, runawayPrefix, clientv3.WithPrefix(), clientv3.WithCountOnly())
		}).Count
		if keys > runawayKeysMax || (p.isCalm && p.ctx.Err() == nil && keys < runawayKeysMax) {
			fail(fmt.Errorf("the runaway has %d keys, and a quota of %d", keys, runawayKeysMax))
		}
		call(p, "delete of the runaway's keys", func(ctx context.Context) (*clientv3.DeleteResponse, error) {
			return c.Delete(ctx, runawayPrefix, clientv3.WithPrefix())
		})
	})
}

func (p *phase) putBeyondQuota(c *client) {
	_, release := p.history.pin(0)
	defer release()
	key, value := fmt.Sprintf("%s%x", runawayPrefix, rand.Uint64()), randomValue(runawayValueBytes)
	response, _ := try(p, "put of the runaway", func(ctx context.Context) (*clientv3.PutResponse, error) {
		response, err := c.Put(ctx, key, string(value))
		if status.Code(err) == codes.ResourceExhausted && strings.Contains(err.Error(), runawayPrefix) {
			p.overQuota.Add(1)
			return nil, nil
		}
		return response, err
	})
	if response != nil {
		p.acknowledge(putOf(response.Header.Revision, key, value))
	}
}
