package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// The users beside root, and the prefix that each may read and write.
var prefixOfUser = map[string]string{certificateUser: "/registry/", "application": "/application/", "uploader": "/uploads/",
	"runaway": runawayPrefix}

// This user has no password. The common name of the clients' certificate names it, as with Kubernetes' API server.
const certificateUser = "apiserver"

// A client that counts its connections and what it sends.
type client struct {
	*clientv3.Client
	user      string
	dials     atomic.Int64
	sentBytes atomic.Int64
}

type countedConnection struct {
	net.Conn
	sentBytes *atomic.Int64
}

func (c countedConnection) Write(bytes []byte) (int, error) {
	count, err := c.Conn.Write(bytes)
	c.sentBytes.Add(int64(count))
	return count, err
}

func (c *client) dial(ctx context.Context, address string) (net.Conn, error) {
	c.dials.Add(1)
	connection, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return countedConnection{connection, &c.sentBytes}, nil
}

func (p *phase) tlsConfig() *tls.Config {
	config, err := transport.TLSInfo{TrustedCAFile: p.Authority, CertFile: p.Certificate, KeyFile: p.Key}.ClientConfig()
	must(err)
	return config
}

// A client with one connection to each of the members. It lasts until the end of the phase.
func (p *phase) connect(user string, members ...member) *client {
	made := &client{user: user}
	// gRPC's pause between connection attempts would grow beyond the time between two faults.
	pauses := backoff.DefaultConfig
	pauses.MaxDelay = 2 * time.Second
	config := clientv3.Config{TLS: p.tlsConfig(), Logger: zap.NewNop(), DialTimeout: patience,
		DialKeepAliveTime: 30 * time.Second, DialKeepAliveTimeout: callTimeout,
		DialOptions: []grpc.DialOption{grpc.WithContextDialer(made.dial), grpc.WithChainUnaryInterceptor(p.onAttempt),
			grpc.WithConnectParams(grpc.ConnectParams{Backoff: pauses, MinConnectTimeout: callTimeout})}}
	if user != certificateUser {
		config.Username, config.Password = user, p.Password
	}
	for _, m := range members {
		config.Endpoints = append(config.Endpoints, "https://"+m.Endpoint)
	}
	var err error
	if made.Client, err = clientv3.New(config); err != nil {
		fail(fmt.Errorf("connecting as %s: %w", user, err))
	}
	p.clients = append(p.clients, made)
	return made
}

// Sees each attempt of a call. The library repeats a read that was answered with Unavailable, and its caller would not know.
func (p *phase) onAttempt(ctx context.Context, method string, request, reply any, connection *grpc.ClientConn,
	invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	p.calls.Add(1)
	err := invoke(ctx, method, request, reply, connection, options...)
	if p.isCalm && status.Code(err) == codes.Unavailable && !isGivenUp(ctx) {
		p.onFailedCall(method, err)
	}
	return err
}

// The server may notice a deadline before the context's own timer does.
func isGivenUp(ctx context.Context) bool {
	deadline, has := ctx.Deadline()
	return ctx.Err() != nil || (has && !time.Now().Before(deadline))
}

func (p *phase) addUsers(root *client) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for user, prefix := range prefixOfUser {
		step := func(_ any, err error) {
			if err != nil {
				fail(fmt.Errorf("adding the user %s: %w", user, err))
			}
		}
		if user == certificateUser {
			step(root.UserAddWithOptions(ctx, user, "", &clientv3.UserAddOptions{NoPassword: true}))
		} else {
			step(root.UserAdd(ctx, user, p.Password))
		}
		step(root.RoleAdd(ctx, user))
		step(root.RoleGrantPermission(ctx, user, prefix, clientv3.GetPrefixRangeEnd(prefix), clientv3.PermissionType(clientv3.PermReadWrite)))
		step(root.UserGrantRole(ctx, user, user))
	}
}
