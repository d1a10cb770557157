package main

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
)

const (
	objectionsMax = 5
	leaseNotFound = "requested lease not found"
)

// A put with one of these errors was not applied (docs/api.md).
var refusals = []string{"etcdserver: no leader", "too many requests", "database space exceeded", leaseNotFound}

// What etcd's validation takes. Beside the clients' reports it needs the requests that were persisted, in their order. The members'
// logs cannot tell them, because they are released, damaged and replaced. So each revision that the watches have shown is traced to the
// call that made it. A wrong watch cannot hide in that: the answers must have a linearization, and those to reads of the past must fit
// the traced requests.
type history struct {
	reports    []report.ClientReport
	persisted  []model.EtcdRequest
	state      model.EtcdState // after `persisted`
	objections []string

	events   map[int64][]model.Event
	shownAt  []int64                              // by revision: when a client first heard of it or of a later one
	putters  map[model.Event]*porcupine.Operation // each put has a value of its own
	deleters []*porcupine.Operation               // writes without a put that no revision has been traced to
	needed   map[int64]int64                      // by lease: a revision up to which it has existed
}

func requestOf(call *porcupine.Operation) model.EtcdRequest { return call.Input.(model.EtcdRequest) }

func responseOf(call *porcupine.Operation) model.MaybeEtcdResponse {
	return call.Output.(model.MaybeEtcdResponse)
}

func hasFailed(call *porcupine.Operation) bool { return responseOf(call).Error != "" }

func missesLease(call porcupine.Operation) bool {
	return strings.Contains(responseOf(&call).Error, leaseNotFound)
}

func putsOf(call *porcupine.Operation) (puts []model.PutOptions) {
	if txn := requestOf(call).Txn; txn != nil {
		for _, operation := range slices.Concat(txn.OperationsOnSuccess, txn.OperationsOnFailure) {
			if operation.Type == model.PutOperation {
				puts = append(puts, operation.Put)
			}
		}
	}
	return puts
}

func resolve(recorded []report.ClientReport) *history {
	h := &history{events: map[int64][]model.Event{}, putters: map[model.Event]*porcupine.Operation{}, needed: map[int64]int64{}}
	h.state, _ = model.NewReplay(nil).StateForRevision(1)
	var calls []*porcupine.Operation
	for _, one := range recorded {
		one.KeyValue = slices.Clone(one.KeyValue)
		h.reports = append(h.reports, one)
		for i := range one.KeyValue {
			calls = append(calls, &one.KeyValue[i])
		}
	}
	slices.SortFunc(calls, func(a, b *porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) })
	h.readWatches()
	h.readCalls(calls)
	h.checkLeases(calls)
	for revision := int64(2); revision < int64(len(h.shownAt)); revision++ {
		h.trace(revision)
	}
	// The other failed calls have changed no key. Left in, each would double the states that the model tries. It sorts out puts itself.
	for i := range h.reports {
		h.reports[i].KeyValue = slices.DeleteFunc(h.reports[i].KeyValue, func(call porcupine.Operation) bool {
			return hasFailed(&call) && putsOf(&call) == nil
		})
	}
	return h
}

func (h *history) object(format string, values ...any) {
	if len(h.objections) < objectionsMax {
		h.objections = append(h.objections, fmt.Sprintf(format, values...))
	}
}

func (h *history) noteShown(revision, at int64) {
	for int64(len(h.shownAt)) <= revision {
		h.shownAt = append(h.shownAt, math.MaxInt64)
	}
	for ; revision > 0 && h.shownAt[revision] > at; revision-- {
		h.shownAt[revision] = at
	}
}

// Takes the events from the watches of all keys, which must agree.
func (h *history) readWatches() {
	for _, one := range h.reports {
		for _, watch := range one.Watch {
			if watch.Request.Key != "" {
				continue
			}
			shown := map[int64][]model.Event{}
			for _, response := range watch.Responses {
				for _, event := range response.Events {
					shown[event.Revision] = append(shown[event.Revision], event.Event)
					h.noteShown(event.Revision, response.Time.Nanoseconds())
				}
			}
			for _, revision := range slices.Sorted(maps.Keys(shown)) {
				if other, isKnown := h.events[revision]; isKnown && !slices.Equal(other, shown[revision]) {
					h.object("revision %d is %v in one watch and %v in another", revision, other, shown[revision])
				}
				h.events[revision] = shown[revision]
			}
		}
	}
}

func (h *history) readCalls(calls []*porcupine.Operation) {
	var end int64
	for _, call := range calls {
		end = max(end, call.Return)
	}
	for _, call := range calls {
		request, puts := requestOf(call), putsOf(call)
		if !hasFailed(call) {
			h.noteShown(responseOf(call).Revision, call.Return)
		} else if !request.IsRead() {
			call.Return = end // it may be applied long after its client has gone
		}
		for _, put := range puts {
			h.putters[model.Event{Type: model.PutOperation, Key: put.Key, Value: put.Value}] = call
		}
		if request.Type == model.LeaseRevoke || request.Type == model.Txn && !request.IsRead() && puts == nil {
			h.deleters = append(h.deleters, call)
		}
		if request.Type == model.LeaseRevoke && !hasFailed(call) {
			h.needed[request.LeaseRevoke.LeaseID] = math.MaxInt64 // for this very call
		}
	}
	for revision := range h.events {
		if call := h.putterOf(revision); call != nil {
			lease := putsOf(call)[0].LeaseID
			h.needed[lease] = max(h.needed[lease], revision)
		}
	}
}

// The model ignores errors, and so would miss a lost lease without keys. No lease of the traffic is short enough to expire.
func (h *history) checkLeases(calls []*porcupine.Operation) {
	isRevoked := map[int64]bool{}
	for _, call := range calls {
		if revoke := requestOf(call).LeaseRevoke; revoke != nil {
			isRevoked[revoke.LeaseID] = true
		} else if puts := putsOf(call); puts != nil && missesLease(*call) && !isRevoked[puts[0].LeaseID] {
			h.object("lease %x is gone, and nobody has revoked it", puts[0].LeaseID)
		}
	}
}

func (h *history) persist(request model.EtcdRequest) {
	h.persisted = append(h.persisted, request)
	h.state, _ = h.state.Step(request)
}

func (h *history) trace(revision int64) {
	if call := h.putterOf(revision); call != nil {
		failure := responseOf(call).Error
		if slices.ContainsFunc(refusals, func(text string) bool { return strings.Contains(failure, text) }) {
			h.object("revision %d is %v, which was refused: %s", revision, h.events[revision], failure)
		}
		lease := putsOf(call)[0].LeaseID
		if _, isGranted := h.state.Leases[lease]; lease != 0 && !isGranted {
			h.persist(model.EtcdRequest{Type: model.LeaseGrant, LeaseGrant: &model.LeaseGrantRequest{LeaseID: lease}})
		}
		h.persist(requestOf(call))
	} else if call := h.takeDeleterOf(revision); call != nil {
		if hasFailed(call) {
			call.Output, call.Return = model.MaybeEtcdResponse{Persisted: true, PersistedRevision: revision}, h.shownAt[revision]
		}
		h.persist(requestOf(call))
	} else if h.events[revision] == nil {
		h.object("no watch has shown revision %d", revision)
	} else {
		h.object("revision %d is %v, which no client has asked for", revision, h.events[revision])
	}
	h.state.Revision = revision // so that one objection causes no others
}

func (h *history) putterOf(revision int64) *porcupine.Operation {
	for _, event := range h.events[revision] {
		if call := h.putters[event]; call != nil {
			return call
		}
	}
	return nil
}

// How well a call fits as the cause of a revision without puts; 0 if it cannot be that. Calls that fit equally well are interchangeable.
// A revocation goes before a delete without an answer, because a later revision may need that delete.
func (h *history) fit(call *porcupine.Operation, revision int64) int {
	response, revoke := responseOf(call), requestOf(call).LeaseRevoke
	switch {
	case call.Call >= h.shownAt[revision]:
		return 0
	case hasFailed(call) && revoke == nil:
		return 1
	case hasFailed(call) && h.needed[revoke.LeaseID] < revision:
		return 2
	case hasFailed(call) || response.Revision != revision:
		return 0
	case revoke != nil:
		return 3
	case slices.ContainsFunc(response.Txn.Results, func(result model.EtcdOperationResult) bool { return result.Deleted > 0 }):
		return 4
	}
	return 0
}

func (h *history) deletesJust(call *porcupine.Operation, events []model.Event) bool {
	after, _ := h.state.Step(requestOf(call))
	return len(events) > 0 && len(h.state.KeyValues)-len(after.KeyValues) == len(events) && !slices.ContainsFunc(events, func(event model.Event) bool {
		_, was := h.state.KeyValues[event.Key]
		_, is := after.KeyValues[event.Key]
		return event.Type != model.DeleteOperation || !was || is
	})
}

func (h *history) takeDeleterOf(revision int64) *porcupine.Operation {
	best, bestFit := -1, 0
	for i, call := range h.deleters {
		if fit := h.fit(call, revision); fit > bestFit && h.deletesJust(call, h.events[revision]) {
			best, bestFit = i, fit
		}
	}
	if best < 0 {
		return nil
	}
	call := h.deleters[best]
	h.deleters = slices.Delete(h.deleters, best, best+1)
	return call
}

func (h *history) summary() string {
	var answered, leases, events int
	for _, one := range h.reports {
		events += one.WatchEventCount()
		for _, call := range one.KeyValue {
			if response := responseOf(&call); response.LeaseGrant != nil {
				leases++
			} else if response.Error != "" || response.Persisted {
				continue
			}
			answered++
		}
	}
	return fmt.Sprintf("%d answers, %d revisions, %d leases, %d events", answered, h.state.Revision, leases, events)
}
