// Sends bursts of messages with memberlist. parts/messages.py describes the arguments, input and output.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

var outstanding sync.WaitGroup

func main() {
	senders := flag.Int("senders", 1, "the number of messages in flight; more than one gives up their order")
	flag.Parse()
	port, err := strconv.Atoi(flag.Arg(2))
	check(err)
	var replying atomic.Bool
	var server, sender *memberlist.Memberlist
	server = start("recipient", port, func(payload []byte) {
		if replying.Load() {
			check(server.SendReliable(sender.LocalNode(), payload))
		} else {
			outstanding.Done()
		}
	})
	sender = start("sender", port+1, func([]byte) { outstanding.Done() })
	recipient := server.LocalNode()
	_, err = sender.Join([]string{recipient.Address()})
	check(err)

	payloads := make(chan []byte)
	for i := 0; i < *senders; i++ {
		go func() {
			for payload := range payloads {
				check(sender.SendReliable(recipient, payload))
			}
		}()
	}
	for {
		var verb string
		var count int
		if _, err := fmt.Scan(&verb, &count); err != nil {
			return
		}
		replying.Store(verb == "request")
		began := time.Now()
		for i := 0; i < count; i++ {
			outstanding.Add(1)
			payloads <- make([]byte, 32)
			if replying.Load() {
				outstanding.Wait()
			}
		}
		outstanding.Wait()
		fmt.Println("took", time.Since(began).Nanoseconds())
	}
}

func start(name string, port int, onMessage listener) *memberlist.Memberlist {
	config := memberlist.DefaultLANConfig()
	config.Name, config.Delegate = name, onMessage
	config.BindAddr, config.BindPort = flag.Arg(0), port
	config.AdvertiseAddr, config.AdvertisePort = flag.Arg(1), port
	// Compressing and logging each small message would only slow memberlist down.
	config.EnableCompression, config.LogOutput = false, io.Discard
	list, err := memberlist.Create(config)
	check(err)
	return list
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// listener is a memberlist.Delegate that only receives messages.
type listener func([]byte)

func (l listener) NotifyMsg(payload []byte)      { l(payload) }
func (listener) NodeMeta(int) []byte             { return nil }
func (listener) GetBroadcasts(int, int) [][]byte { return nil }
func (listener) LocalState(bool) []byte          { return nil }
func (listener) MergeRemoteState([]byte, bool)   {}
