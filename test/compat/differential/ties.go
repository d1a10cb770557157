package main

import (
	"bytes"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
)

// etcd promises no order among pairs that tie in a sort. maskTies gives all answers that it allows the same form.
func maskTies(request, response any) {
	switch request := request.(type) {
	case *pb.RangeRequest:
		if response, _ := response.(*pb.RangeResponse); request != nil && response != nil {
			maskRangeTies(request, response)
		}
	case *pb.TxnRequest:
		response, _ := response.(*pb.TxnResponse)
		operations := request.GetFailure()
		if response.GetSucceeded() {
			operations = request.GetSuccess()
		}
		for i := range min(len(operations), len(response.GetResponses())) {
			maskTies(operations[i].GetRequestRange(), response.Responses[i].GetResponseRange())
			maskTies(operations[i].GetRequestTxn(), response.Responses[i].GetResponseTxn())
		}
	}
}

func maskRangeTies(request *pb.RangeRequest, response *pb.RangeResponse) {
	if request.SortTarget == pb.RangeRequest_KEY {
		return
	}
	for rest := response.Kvs; len(rest) > 0; {
		field := sortField(request.SortTarget, rest[0])
		count := 1
		for count < len(rest) && sortField(request.SortTarget, rest[count]).String() == field.String() {
			count++
		}
		ties := rest[:count]
		rest = rest[count:]
		slices.SortFunc(ties, func(a, b *mvccpb.KeyValue) int { return bytes.Compare(a.Key, b.Key) })
		// The limit may have cut through the last ties, so any of them may be in the answer.
		if len(rest) == 0 && response.More {
			for i := range ties {
				ties[i] = field
			}
		}
	}
}

// A pair that has only the field by which the request sorts.
func sortField(target pb.RangeRequest_SortTarget, pair *mvccpb.KeyValue) *mvccpb.KeyValue {
	switch target {
	case pb.RangeRequest_VERSION:
		return &mvccpb.KeyValue{Version: pair.Version}
	case pb.RangeRequest_CREATE:
		return &mvccpb.KeyValue{CreateRevision: pair.CreateRevision}
	case pb.RangeRequest_MOD:
		return &mvccpb.KeyValue{ModRevision: pair.ModRevision}
	default:
		return &mvccpb.KeyValue{Value: pair.Value}
	}
}
