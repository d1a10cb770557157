package main

import (
	"errors"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
)

var errTimeout = errors.New("context deadline exceeded")

// One caller and one watcher.
type script struct {
	calls   *model.AppendableHistory
	watches []model.WatchOperation
	now     time.Duration
}

func newScript() *script {
	s := &script{calls: model.NewAppendableHistory(identity.NewIDProvider())}
	s.put("first", "0", 2)
	return s
}

func (s *script) tick() time.Duration {
	s.now += time.Millisecond
	return s.now
}

func header(revision int64) *etcdserverpb.ResponseHeader {
	return &etcdserverpb.ResponseHeader{Revision: revision}
}

// In a watch of its own. Without a value it is a delete.
func (s *script) show(key, value string, revision int64) {
	event := model.PersistedEvent{Event: model.Event{Type: model.DeleteOperation, Key: key}, Revision: revision}
	if value != "" {
		event.Type, event.Value, event.IsCreate = model.PutOperation, model.ToValueOrHash(value), true
	}
	s.watches = append(s.watches, model.WatchOperation{Request: model.WatchRequest{Revision: revision, WithPrefix: true},
		Responses: []model.WatchResponse{{Events: []model.WatchEvent{{PersistedEvent: event}}, Time: s.tick()}}})
}

func (s *script) put(key, value string, revision int64) {
	s.calls.AppendPut(key, value, s.tick(), s.tick(), &clientv3.PutResponse{Header: header(revision)}, nil)
	s.show(key, value, revision)
}

func (s *script) grant(lease, revision int64) {
	s.calls.AppendLeaseGrant(s.tick(), s.tick(), &clientv3.LeaseGrantResponse{ResponseHeader: header(revision), ID: clientv3.LeaseID(lease)}, nil)
}

func (s *script) putLeased(key, value string, lease, revision int64) {
	s.calls.AppendPutWithLease(key, value, lease, s.tick(), s.tick(), &clientv3.PutResponse{Header: header(revision)}, nil)
	s.show(key, value, revision)
}

func (s *script) resolve() *history {
	return resolve([]report.ClientReport{{KeyValue: s.calls.Operations(), Watch: s.watches}})
}

func TestUnknownOutcomesPass(t *testing.T) {
	s := newScript()
	s.grant(7, 2)
	s.putLeased("a", "1", 7, 3)
	s.calls.AppendLeaseRevoke(7, s.tick(), s.tick(), nil, errTimeout) // not applied: the lease is used again
	s.calls.AppendDelete("a", s.tick(), s.tick(), nil, errTimeout)
	s.calls.AppendDelete("first", s.tick(), s.tick(), nil, errTimeout) // not applied
	s.show("a", "", 4)
	s.putLeased("b", "2", 7, 5)
	s.show("b", "", 6) // now the revocation is
	s.calls.AppendPut("c", "3", s.tick(), s.tick(), nil, errTimeout)
	s.calls.AppendPut("d", "4", s.tick(), s.tick(), nil, errTimeout) // not applied
	s.show("c", "3", 7)
	s.put("last", "5", 8)
	h := s.resolve()
	if len(h.objections) > 0 {
		t.Fatal(h.objections)
	}
	validate.ValidateAndReturnVisualize(t, zap.NewNop(), validate.Config{}, h.reports, h.persisted, time.Minute)
}

func TestPlantedFaultsAreFound(t *testing.T) {
	for objection, plant := range map[string]func(*script){
		"in another":              func(s *script) { s.put("a", "1", 3); s.put("b", "2", 3) },
		"no client has asked for": func(s *script) { s.show("first", "", 3) },
		"no watch has shown":      func(s *script) { s.put("a", "1", 4) },
		"which was refused": func(s *script) {
			s.calls.AppendPut("a", "1", s.tick(), s.tick(), nil, errors.New("etcdserver: no leader"))
			s.show("a", "1", 3)
		},
		"nobody has revoked it": func(s *script) {
			s.grant(7, 2)
			s.calls.AppendPutWithLease("a", "1", 7, s.tick(), s.tick(), nil, errors.New("etcdserver: "+leaseNotFound))
		},
	} {
		s := newScript()
		plant(s)
		if found := strings.Join(s.resolve().objections, "\n"); !strings.Contains(found, objection) {
			t.Errorf("%q is not among the objections: %q", objection, found)
		}
	}
}
