// Command service registers with a Paceline agent, finds another service by DNS, and follows that
// service with a blocking query. It uses only the standard library.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"
)

var (
	name     = flag.String("name", "hello", "name of this service")
	callee   = flag.String("call", "", "service to call once a second")
	httpAddr = flag.String("http", "127.0.0.1:8500", "HTTP address of the agent")
	dnsAddr  = flag.String("dns", "127.0.0.1:8600", "DNS address of the agent")
)

// The timeout is longer than the agent holds a renewal or a blocking query.
var agent = &http.Client{Timeout: 90 * time.Second}

// This resolver asks the agent, so the host's DNS configuration does not matter.
var resolver = &net.Resolver{
	PreferGo: true,
	Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, *dnsAddr)
	},
}

var client = &http.Client{
	Timeout:   2 * time.Second,
	Transport: &http.Transport{DialContext: (&net.Dialer{Resolver: resolver}).DialContext},
}

func main() {
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	listener, err := net.Listen("tcp", ":0")
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("GET /hello", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "hello") })
	go func() { log.Fatal(http.Serve(listener, nil)) }()

	if *callee != "" {
		go repeat(ctx, "call "+*callee, func() error { return call(ctx, *callee) })
		go repeat(ctx, "follow "+*callee, func() error { return follow(ctx, *callee) })
	}

	port := listener.Addr().(*net.TCPAddr).Port
	id := fmt.Sprintf("%s-%d", *name, port)
	repeat(ctx, "hold the lease", func() error { return holdLease(ctx, id, port) })

	// If this request fails, the agent removes the instance when its lease ends.
	_, _, _ = send(context.Background(), client, "PUT", agentURL("agent/service/deregister", id), nil)
}

// holdLease keeps the instance registered. If this process is killed, the kernel closes the
// connection of the pending renewal, and the agent removes the instance a second later.
func holdLease(ctx context.Context, id string, port int) error {
	body, err := json.Marshal(map[string]any{"Service": map[string]any{"Name": *name, "ID": id, "Port": port}})
	if err != nil {
		return err
	}
	if _, _, err = send(ctx, agent, "PUT", agentURL("paceline/lease"), body); err == nil {
		log.Print("registered ", id)
	}
	for err == nil {
		_, _, err = send(ctx, agent, "PUT", agentURL("paceline/lease", id), nil)
	}
	return err
}

// call sends a request to one healthy instance.
func call(ctx context.Context, service string) error {
	_, records, err := resolver.LookupSRV(ctx, service, "tcp", "service.consul.")
	if err != nil {
		return err
	}
	// LookupSRV has already shuffled the records by their weights.
	target := net.JoinHostPort(records[0].Target, strconv.Itoa(int(records[0].Port)))
	answer, _, err := send(ctx, client, "GET", "http://"+target+"/hello", nil)
	if err == nil {
		log.Printf("%s at %s says: %s", service, target, answer)
	}
	return err
}

// follow logs the healthy instances whenever they change. The agent holds each request until the
// list differs from the one that had this index, or for a minute.
func follow(ctx context.Context, service string) error {
	for index := "0"; ; {
		query := url.Values{"passing": {"true"}, "index": {index}, "wait": {"1m"}}
		body, header, err := send(ctx, agent, "GET", agentURL("health/service", service)+"?"+query.Encode(), nil)
		if err != nil {
			return err
		}
		var instances []struct{ Service struct{ ID string } }
		if err := json.Unmarshal(body, &instances); err != nil {
			return err
		}
		if next := header.Get("X-Consul-Index"); next != index {
			index = next
			ids := []string{}
			for _, instance := range instances {
				ids = append(ids, instance.Service.ID)
			}
			log.Printf("instances of %s: %v", service, ids)
		}
	}
}

// repeat runs a step again one second after it has ended, until the process is told to stop.
func repeat(ctx context.Context, what string, step func() error) {
	for ctx.Err() == nil {
		if err := step(); err != nil && ctx.Err() == nil {
			log.Printf("could not %s; retrying in 1 s: %v", what, err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(time.Second):
		}
	}
}

func agentURL(path ...string) string {
	return (&url.URL{Scheme: "http", Host: *httpAddr, Path: "/v1"}).JoinPath(path...).String()
}

// send returns the response's body and headers, or an error unless its status is 200.
func send(ctx context.Context, via *http.Client, method, url string, body []byte) ([]byte, http.Header, error) {
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return nil, nil, err
	}
	response, err := via.Do(request)
	if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", response.Status, bytes.TrimSpace(text))
	}
	return text, response.Header, err
}
