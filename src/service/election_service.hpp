// ElectionService: etcd's service Election: among clients that campaign under one name, the first leads until it resigns
// or its lease ends. Has nothing to do with the leader of the cluster. Owned by Services; reactor thread.
#pragma once

#include "api/proto/election.pb.h"
#include "service/call/stream.hpp"
#include "service/turns.hpp"

namespace whitewater::service {

class ElectionService {
 public:
  using ObserveStream = Stream<v3electionpb::LeaderRequest, v3electionpb::LeaderResponse>;

  ElectionService(Turns& turns, KvService& kv, WatchService& watches) : turns_(turns), kv_(kv), watches_(watches) {}

  // Returns when the caller leads. A caller that goes while it waits gives its place up.
  net::Awaitable<Answer<v3electionpb::CampaignResponse>> campaign(v3electionpb::CampaignRequest request,
                                                                  CallContext* context);
  // Changes the value of a leader.
  net::Awaitable<Answer<v3electionpb::ProclaimResponse>> proclaim(v3electionpb::ProclaimRequest request,
                                                                  CallContext* context);
  net::Awaitable<Answer<v3electionpb::LeaderResponse>> leader(v3electionpb::LeaderRequest request,
                                                              CallContext* context);
  // Tells the leader, and then each new leader and each new value of one.
  net::Awaitable<StreamEnd> observe(ObserveStream* stream, CallContext* context);
  net::Awaitable<Answer<v3electionpb::ResignResponse>> resign(v3electionpb::ResignRequest request,
                                                              CallContext* context);

 private:
  net::Awaitable<Answer<kv::RangeResponse>> read_leader(std::string name, CallContext* context);
  net::Awaitable<Answer<kv::KeyValue>> wait_for_leader(std::string name, CallContext* context);
  // Returns when the leader's key is gone.
  net::Awaitable<StreamEnd> follow(ObserveStream* stream, std::string key, kv::Revision seen_at, CallContext* context);

  Turns& turns_;
  KvService& kv_;
  WatchService& watches_;
};

}  // namespace whitewater::service
