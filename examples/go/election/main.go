// Stands for an election, and leads until it is interrupted. Run several: one leads at a time.
//
//	go run ./election NAME 127.0.0.1:8090
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func lead(ctx context.Context, name string, endpoints []string) error {
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints})
	if err != nil {
		return err
	}
	// Closing the session hands over at once. After a crash that takes the five seconds of its lease.
	session, err := concurrency.NewSession(client, concurrency.WithTTL(5))
	if err != nil {
		return err
	}
	defer session.Close()
	fmt.Println(name, "stands")
	if err := concurrency.NewElection(session, "elections/worker").Campaign(ctx, name); err != nil {
		return err
	}
	fmt.Println(name, "leads")
	select {
	case <-session.Done():
		return errors.New("the lease has ended, so another one may lead")
	case <-ctx.Done():
		return nil
	}
}

func main() {
	if len(os.Args) < 3 {
		log.Fatal("usage: election NAME ENDPOINT...")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := lead(ctx, os.Args[1], os.Args[2:]); err != nil {
		log.Fatal(err)
	}
}
