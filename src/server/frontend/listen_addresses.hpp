// Where a member listens: the addresses that its options state, and others of the same pod that follow from them. A pod
// has one POD_IP, but may be asked at its address of the other family, and `kubectl port-forward` connects to its
// loopback. Only a pod with a network of its own takes these: members on one machine, and pods with hostNetwork, share
// the loopback. Called once at start; pure.
#pragma once

#include <string_view>
#include <vector>

#include "net/listener.hpp"
#include "options/options.hpp"
#include "status/doctor.hpp"

namespace whitewater::server {

// Every address of the pod that has `pod_ip`, as the kubelet wrote them into the pod's hosts file. Empty where the pod
// uses its node's network, or where the file is not the kubelet's.
[[nodiscard]] std::vector<boost::asio::ip::address> addresses_of_pod(std::string_view hosts_file,
                                                                     const boost::asio::ip::address& pod_ip);

// `hosts_file` is the text of options.hosts_file. Throws FatalError(network) for an address that is none.
[[nodiscard]] std::vector<net::ListenAddress> listen_addresses(const options::Options& options,
                                                               std::string_view hosts_file);

// Where etcd's users look first. A member with a network of its own opens it by itself, if nobody else has it.
inline constexpr std::uint16_t etcd_port = 2379;
// Whether it is open, and why not. Logs that, and which other optional addresses could not be bound.
[[nodiscard]] status::DoctorInput::EtcdPort report_listener(const net::Listener& listener, base::LogSink& sink);

}  // namespace whitewater::server
