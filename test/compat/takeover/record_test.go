package main

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func write(r *record, number int64, value string) {
	r.onWrite(time.Now(), registerCall{"k", value}, registerAnswer{revision: number}, nil)
	r.onRevision(revision{number, "PUT" + changeText("k", value)})
}

func TestEachKindOfLossIsFound(t *testing.T) {
	for wanted, spoil := range map[string]func(*record){
		"": func(r *record) {
			r.onWrite(time.Now(), registerCall{"k", "x"}, registerAnswer{}, errors.New("unknown"))
		},
		"two writers":   func(r *record) { write(r, 3, "second") },
		"two histories": func(r *record) { r.onRevision(revision{2, "DELETE<k=>"}) },
		"lost write":    func(r *record) { r.onWrite(time.Now(), registerCall{"k", "x"}, registerAnswer{revision: 4}, nil) },
		"Porcupine":     func(r *record) { r.onRead(time.Now(), registerCall{key: "k"}, "first") },
	} {
		r := newRecord()
		write(r, 2, "first")
		write(r, 3, "second")
		spoil(r)
		if found := strings.Join(r.verdict().Violations, "; "); !strings.HasPrefix(found, wanted) || (found == "") != (wanted == "") {
			t.Errorf("wanted %q, found %q", wanted, found)
		}
	}
}
