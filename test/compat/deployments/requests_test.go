package deployments

import (
	"context"
	"fmt"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

// Long enough for an election.
const sessionSeconds = 10

func put(t *testing.T, kv clientv3.KV, key, value string, options ...clientv3.OpOption) {
	t.Helper()
	_, err := kv.Put(bounded(t), key, value, options...)
	check(t, err)
}

// An empty value stands for a key that does not exist.
func holds(ctx context.Context, kv clientv3.KV, key, value string, options ...clientv3.OpOption) error {
	answer, err := kv.Get(ctx, key, options...)
	if err != nil {
		return err
	}
	if len(answer.Kvs) == 0 {
		return expect("", value)
	}
	return expect(string(answer.Kvs[0].Value), value)
}

// The next events of the watch, each as "TYPE value".
func expectEvents(t *testing.T, watch clientv3.WatchChan, wanted ...string) {
	t.Helper()
	var got []string
	for timeout := time.After(patience); len(got) < len(wanted); {
		select {
		case response, isOpen := <-watch:
			check(t, response.Err())
			if !isOpen {
				t.Fatalf("the watch ended after %v, wanted %v", got, wanted)
			}
			for _, event := range response.Events {
				got = append(got, fmt.Sprintf("%s %s", event.Type, event.Kv.Value))
			}
		case <-timeout:
			t.Fatalf("the watch is silent after %v, wanted %v", got, wanted)
		}
	}
	check(t, expect(got, wanted))
}

func startSession(t *testing.T, client *clientv3.Client) *concurrency.Session {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(sessionSeconds))
	check(t, err)
	return session
}
