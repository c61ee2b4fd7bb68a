// Command grpc-go is a server or a client for the test of the gRPC advice in docs/guide/dns.md.
//
//	grpc-go serve ADDRESS   serves the health service, and stops gracefully on SIGTERM
//	grpc-go call TARGET     calls it twenty times a second, and prints each server's address or the error
package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/resolver/dns"
)

func main() {
	run := map[string]func(string) error{"serve": serve, "call": call}[os.Args[1]]
	if err := run(os.Args[2]); err != nil {
		log.Fatal(err)
	}
}

func serve(address string) error {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	server := grpc.NewServer(grpc.KeepaliveParams(keepalive.ServerParameters{MaxConnectionAge: time.Second}))
	grpc_health_v1.RegisterHealthServer(server, health.NewServer())
	stopping, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	context.AfterFunc(stopping, server.GracefulStop)
	fmt.Println("listening")
	return server.Serve(listener)
}

func call(target string) error {
	dns.SetMinResolutionInterval(time.Second) // from google.golang.org/grpc/resolver/dns
	conn, err := grpc.NewClient(target,
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(`{"loadBalancingConfig": [{"round_robin": {}}]}`))
	if err != nil {
		return err
	}
	client := grpc_health_v1.NewHealthClient(conn)
	for range time.Tick(50 * time.Millisecond) {
		var server peer.Peer
		if _, err := client.Check(context.Background(), &grpc_health_v1.HealthCheckRequest{}, grpc.Peer(&server)); err != nil {
			fmt.Println("failed:", err)
		} else {
			fmt.Println("called", server.Addr)
		}
	}
	return nil
}
