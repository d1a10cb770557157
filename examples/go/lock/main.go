// Adds one to the key `counter` under a lock. Run several at once: no number is printed twice.
//
//	go run ./lock 127.0.0.1:8090
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func count(ctx context.Context, client *clientv3.Client) error {
	// If this process dies, its lease ends after ten seconds, and frees the lock.
	session, err := concurrency.NewSession(client, concurrency.WithTTL(10), concurrency.WithContext(ctx))
	if err != nil {
		return err
	}
	defer session.Close()
	mutex := concurrency.NewMutex(session, "locks/counter")
	if err := mutex.Lock(ctx); err != nil {
		return err
	}
	read, err := client.Get(ctx, "counter")
	if err != nil {
		return err
	}
	number := 0
	if len(read.Kvs) > 0 {
		if number, err = strconv.Atoi(string(read.Kvs[0].Value)); err != nil {
			return err
		}
	}
	// A process that was paused may have lost its lock without knowing. So the write depends on the lock.
	write, err := client.Txn(ctx).If(mutex.IsOwner()).Then(clientv3.OpPut("counter", strconv.Itoa(number+1))).Commit()
	if err != nil {
		return err
	}
	if !write.Succeeded {
		return errors.New("the lock was lost, and nothing is written")
	}
	fmt.Println(number + 1)
	return nil
}

func main() {
	client, err := clientv3.New(clientv3.Config{Endpoints: os.Args[1:]})
	if err != nil {
		log.Fatalf("%v; usage: lock ENDPOINT...", err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := count(ctx, client); err != nil {
		log.Fatal(err)
	}
}
