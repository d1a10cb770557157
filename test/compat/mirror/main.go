// The data of ./dev endure --mirror: fills the source of a mirror, changes it, and compares copies with it key by key.
package main

import (
	"bytes"
	"context"
	cryptorand "crypto/rand"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	usage    = "usage: mirror fill SOURCE MEGABYTES | mirror change SOURCE REVISIONS | mirror compare SOURCE COPY"
	pageSize = 500
	timeout  = 20 * time.Minute
)

func must[T any](value T, err error) T {
	if err != nil {
		fmt.Println("FAILED:", err)
		os.Exit(1)
	}
	return value
}

func connect(endpoint string) *clientv3.Client {
	return must(clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()}))
}

func keyOf(number int) string { return fmt.Sprintf("/registry/kind-%d/object-%d", number%17, number) }

// Mostly the size of Kubernetes' objects; one in 500 has up to 1 MB.
func randomValue() string {
	size := rand.N(20_000)
	if rand.N(500) == 0 {
		size = rand.N(1_000_000)
	}
	value := make([]byte, size)
	cryptorand.Read(value)
	return string(value)
}

func fill(ctx context.Context, source *clientv3.Client, megabytes int) (keys int) {
	for left := megabytes * 1_000_000; left > 0; {
		var puts []clientv3.Op
		for size := 0; size < 400_000 && len(puts) < 100 && left > 0; keys++ {
			value := randomValue()
			puts = append(puts, clientv3.OpPut(keyOf(keys), value))
			size, left = size+len(value), left-len(value)
		}
		must(source.Txn(ctx).Then(puts...).Commit())
	}
	return keys
}

// Each revision updates one key, deletes one and makes one.
func change(ctx context.Context, source *clientv3.Client, revisions int) {
	for i := range revisions {
		must(source.Txn(ctx).Then(clientv3.OpPut(keyOf(2*i), randomValue()), clientv3.OpDelete(keyOf(2*i+1)),
			clientv3.OpPut(keyOf(2*i)+"/new", "")).Commit())
	}
}

func comparePages(source, copied []*mvccpb.KeyValue) error {
	for i := range max(len(source), len(copied)) {
		switch {
		case i == len(copied):
			return fmt.Errorf("the copy lacks %q", source[i].Key)
		case i == len(source):
			return fmt.Errorf("only the copy has %q", copied[i].Key)
		case !bytes.Equal(source[i].Key, copied[i].Key):
			return fmt.Errorf("the copy has %q where the source has %q", copied[i].Key, source[i].Key)
		case !bytes.Equal(source[i].Value, copied[i].Value):
			return fmt.Errorf("the values of %q differ", source[i].Key)
		}
	}
	return nil
}

func compare(ctx context.Context, source, copied *clientv3.Client) (string, error) {
	keys, size := 0, 0
	for from := "\x00"; ; {
		page := func(c *clientv3.Client) []*mvccpb.KeyValue {
			return must(c.Get(ctx, from, clientv3.WithFromKey(), clientv3.WithLimit(pageSize))).Kvs
		}
		pairs := page(source)
		if err := comparePages(pairs, page(copied)); err != nil {
			return "", err
		}
		if len(pairs) == 0 {
			return fmt.Sprintf("%d keys with %.1f MB are equal", keys, float64(size)/1e6), nil
		}
		for _, pair := range pairs {
			keys, size, from = keys+1, size+len(pair.Value), string(pair.Key)+"\x00"
		}
	}
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	command := ""
	if len(os.Args) == 4 {
		command = os.Args[1]
	}
	switch command {
	case "fill":
		fmt.Println(fill(ctx, connect(os.Args[2]), must(strconv.Atoi(os.Args[3]))))
	case "change":
		change(ctx, connect(os.Args[2]), must(strconv.Atoi(os.Args[3])))
	case "compare":
		fmt.Println(must(compare(ctx, connect(os.Args[2]), connect(os.Args[3]))))
	default:
		fmt.Fprintln(os.Stderr, usage)
		os.Exit(2)
	}
}
