package main

import (
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/mvccpb"
)

func pageOf(text string) (pairs []*mvccpb.KeyValue) {
	for field := range strings.FieldsSeq(text) {
		key, value, _ := strings.Cut(field, "=")
		pairs = append(pairs, &mvccpb.KeyValue{Key: []byte(key), Value: []byte(value)})
	}
	return pairs
}

func TestOnlyAnEqualCopyPasses(t *testing.T) {
	const source = "a=1 b=2"
	for _, copied := range []string{source, "", "a=1", "a=1 b=3", "a=1 c=2", "a=1 b=2 c=3"} {
		if err := comparePages(pageOf(source), pageOf(copied)); (err == nil) != (copied == source) {
			t.Errorf("the copy %q: %v", copied, err)
		}
	}
}
