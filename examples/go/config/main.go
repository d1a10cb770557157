// Prints the settings below config/, and then each change of them.
//
//	go run ./config 127.0.0.1:8090
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const prefix = "config/"

// follow returns when the watch cannot go on, as after a compaction. The client itself resumes one whose member has failed.
func follow(client *clientv3.Client) error {
	// A member without a leader ends the watch instead of leaving it silent.
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(context.Background()))
	defer cancel()
	settings, err := client.Get(ctx, prefix, clientv3.WithPrefix())
	if err != nil {
		return err
	}
	for _, pair := range settings.Kvs {
		fmt.Printf("%s = %s\n", pair.Key, pair.Value)
	}
	// The watch begins right after the read, so no change falls between them.
	for changes := range client.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithRev(settings.Header.Revision+1)) {
		if changes.Err() != nil {
			return changes.Err()
		}
		for _, event := range changes.Events {
			if event.Type == clientv3.EventTypeDelete {
				fmt.Printf("%s is deleted\n", event.Kv.Key)
			} else {
				fmt.Printf("%s = %s\n", event.Kv.Key, event.Kv.Value)
			}
		}
	}
	return nil
}

func main() {
	client, err := clientv3.New(clientv3.Config{Endpoints: os.Args[1:]})
	if err != nil {
		log.Fatalf("%v; usage: config ENDPOINT...", err)
	}
	for {
		log.Printf("reading all settings again: %v", follow(client))
		time.Sleep(time.Second)
	}
}
