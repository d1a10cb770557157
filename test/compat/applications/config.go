package main

import (
	"context"
	"fmt"
	"maps"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	configPrefix = "config/"
	settings     = 10
)

// One writer changes settings. Watchers that read them once and then follow the changes end with the same settings as the store.
func config(a application) error {
	last := make(chan int64) // the revision of the last change, for each watcher
	writer, err := a.connect()
	if err != nil {
		return err
	}
	defer writer.Close()
	return together(workers+1, func(number int) error {
		if number < workers {
			return follow(a, last)
		}
		revision, changes, err := change(a, writer)
		if err != nil {
			return err
		}
		for range workers {
			select {
			case last <- revision:
			case <-time.After(patience):
				return fmt.Errorf("a watcher has ended early")
			}
		}
		fmt.Printf("config: %d watchers followed %d changes\n", workers, changes)
		return nil
	})
}

// Returns the revision of the last change, which is a write that every watcher sees.
func change(a application, client *clientv3.Client) (revision int64, changes int, err error) {
	for ; !a.isOver() && err == nil; changes++ {
		key := fmt.Sprintf("%s%d", configPrefix, changes%settings)
		if changes%7 == 0 {
			err = retry("delete a setting", func(ctx context.Context) error {
				_, err := client.Delete(ctx, key)
				return err
			})
		} else {
			_, err = set(client, key, fmt.Sprint(changes))
		}
		time.Sleep(10 * time.Millisecond)
	}
	if err == nil {
		revision, err = set(client, configPrefix+"end", fmt.Sprint(changes))
	}
	return revision, changes, err
}

func set(client *clientv3.Client, key, value string) (revision int64, err error) {
	err = retry("write "+key, func(ctx context.Context) error {
		response, err := client.Put(ctx, key, value)
		if err == nil {
			revision = response.Header.Revision
		}
		return err
	})
	return revision, err
}

func read(client *clientv3.Client) (values map[string]string, revision int64, err error) {
	err = retry("read the settings", func(ctx context.Context) error {
		response, err := client.Get(ctx, configPrefix, clientv3.WithPrefix())
		if err != nil {
			return err
		}
		values, revision = map[string]string{}, response.Header.Revision
		for _, kv := range response.Kvs {
			values[string(kv.Key)] = string(kv.Value)
		}
		return nil
	})
	return values, revision, err
}

func follow(a application, last <-chan int64) error {
	client, err := a.connect()
	if err != nil {
		return err
	}
	defer client.Close()
	values, revision, err := read(client)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	changes := client.Watch(ctx, configPrefix, clientv3.WithPrefix(), clientv3.WithRev(revision+1))
	end := int64(-1)
	var late <-chan time.Time
	for end < 0 || revision < end {
		select {
		case end = <-last:
			last = nil // A watcher that is behind must not take another one's too.
			late = time.After(patience)
		case <-late:
			return fmt.Errorf("the watch is at revision %d after %v, the last change is %d", revision, patience, end)
		case response, isOpen := <-changes:
			if !isOpen || response.Err() != nil {
				return fmt.Errorf("the watch ended at revision %d: %v", revision, response.Err())
			}
			for _, event := range response.Events {
				if event.Kv.ModRevision <= revision {
					return fmt.Errorf("an event of revision %d came after revision %d", event.Kv.ModRevision, revision)
				}
				revision = event.Kv.ModRevision
				if event.Type == clientv3.EventTypeDelete {
					delete(values, string(event.Kv.Key))
				} else {
					values[string(event.Kv.Key)] = string(event.Kv.Value)
				}
			}
		}
	}
	stored, _, err := read(client)
	if err == nil && !maps.Equal(values, stored) {
		err = fmt.Errorf("the watcher has %v, the store %v", values, stored)
	}
	return err
}
