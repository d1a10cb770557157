package robustness

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"testing"

	"go.etcd.io/etcd/tests/v3/robustness/model"
)

// The fields of `whitewater log dump --output json` that the model needs.
type dumpedRequest struct {
	Key, Value                  []byte
	RangeEnd                    []byte `json:"range_end"`
	Target, Result              string
	Lease, ID, Revision, Number int64 `json:",string"`
}

type dumpedOperation struct {
	Range, Put  *dumpedRequest
	DeleteRange *dumpedRequest `json:"delete_range"`
}

type dumpedTxn struct {
	Compare          []dumpedRequest
	Success, Failure []dumpedOperation
}

type dumpedEntry struct {
	Index int `json:",string"`
	dumpedOperation
	Txn                     *dumpedTxn
	Compaction, Undecodable *dumpedRequest
	LeaseGrant              *dumpedRequest `json:"lease_grant"`
	LeaseRevoke             *dumpedRequest `json:"lease_revoke"`
	LeaseExpire             *dumpedRequest `json:"lease_expire"`
}

// The clients' requests in the logs of stopped members. Each log must be a beginning of the longest.
func persistedRequests(t *testing.T, dataDirs []string) (requests []model.EtcdRequest) {
	var longest []byte
	for _, dir := range dataDirs {
		command := exec.Command(whitewaterProgram(), "log", "dump", "--output", "json", "--data-dir", dir)
		command.Stderr = os.Stderr
		dump, err := command.Output()
		if err != nil {
			t.Fatalf("%v: %v", command, err)
		}
		if len(dump) > len(longest) {
			dump, longest = longest, dump
		}
		if !bytes.HasPrefix(longest, dump) {
			t.Fatalf("the log in %s differs from that of another member", dir)
		}
	}
	index := 0
	for line := range bytes.Lines(longest) {
		var entry dumpedEntry
		if err := json.Unmarshal(line, &entry); err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		if index++; entry.Index != index {
			t.Fatalf("the log has entry %d in the place of %d; the model needs all, so raise segmentBytes", entry.Index, index)
		}
		if request := entry.request(t); request.Type != "" {
			requests = append(requests, request)
		}
	}
	return requests
}

// Empty for an entry that the cluster wrote by itself and that changes no key.
func (e dumpedEntry) request(t *testing.T) (request model.EtcdRequest) {
	switch {
	case e.Undecodable != nil || e.LeaseExpire != nil:
		t.Fatalf("entry %d cannot come of this traffic: %+v", e.Index, e)
	case e.Put != nil || e.DeleteRange != nil:
		request.Type, request.Txn = model.Txn, &model.TxnRequest{OperationsOnSuccess: operations(t, e.dumpedOperation)}
	case e.Txn != nil:
		request.Type, request.Txn = model.Txn, &model.TxnRequest{Conditions: conditions(t, e.Txn.Compare),
			OperationsOnSuccess: operations(t, e.Txn.Success...), OperationsOnFailure: operations(t, e.Txn.Failure...)}
	case e.Compaction != nil:
		request.Type, request.Compact = model.Compact, &model.CompactRequest{Revision: e.Compaction.Revision}
	case e.LeaseGrant != nil:
		request.Type, request.LeaseGrant = model.LeaseGrant, &model.LeaseGrantRequest{LeaseID: e.LeaseGrant.ID}
	case e.LeaseRevoke != nil:
		request.Type, request.LeaseRevoke = model.LeaseRevoke, &model.LeaseRevokeRequest{LeaseID: e.LeaseRevoke.ID}
	}
	return request
}

func conditions(t *testing.T, compares []dumpedRequest) []model.EtcdCondition {
	made := make([]model.EtcdCondition, len(compares))
	for i, compare := range compares {
		made[i].Key = string(compare.Key)
		switch compare.Target + " " + compare.Result {
		case "MOD EQUAL":
			made[i].ExpectedRevision = compare.Number
		case "VERSION EQUAL":
			made[i].ExpectedVersion = compare.Number
		default:
			t.Fatalf("the model has no comparison %+v", compare)
		}
	}
	return made
}

func operations(t *testing.T, dumped ...dumpedOperation) []model.EtcdOperation {
	made := make([]model.EtcdOperation, len(dumped))
	for i, one := range dumped {
		switch to := &made[i]; {
		case one.Put != nil:
			to.Type, to.Put.Key, to.Put.LeaseID = model.PutOperation, string(one.Put.Key), one.Put.Lease
			to.Put.Value = model.ToValueOrHash(string(one.Put.Value))
		case one.DeleteRange != nil:
			to.Type, to.Delete.Key = model.DeleteOperation, string(one.DeleteRange.Key)
		case one.Range != nil:
			to.Type, to.Range.Start, to.Range.End = model.RangeOperation, string(one.Range.Key), string(one.Range.RangeEnd)
		default:
			t.Fatal("the model has no nested transactions")
		}
	}
	return made
}
