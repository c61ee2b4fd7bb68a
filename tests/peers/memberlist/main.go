// Command memberlist is a minimal hashicorp/memberlist peer for tests. The library supports labels, but serf has no option for them.
//
//	memberlist -name NAME -bind IP [-label TEXT] [-key BASE64] [-delegate=false] [-join HOST:PORT]
//
// It prints whether it could join, and then "members:" with the sorted names on a line whenever they change. It exits at the end of
// standard input. It answers each message from a Paceline member with the payload in upper case (docs/specification.md).
package main

import (
	"bytes"
	"encoding/base64"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"sort"
	"strings"
	"time"

	"github.com/hashicorp/memberlist"
)

func main() {
	config := memberlist.DefaultLocalConfig()
	config.TCPTimeout = 30 * time.Second // the join is not retried, and the machine may be busy
	flag.StringVar(&config.Name, "name", "", "its name")
	flag.StringVar(&config.BindAddr, "bind", "127.0.0.1", "its address")
	flag.StringVar(&config.Label, "label", "", "the label of its cluster")
	key := flag.String("key", "", "the key of its cluster, in base64")
	delegate := flag.Bool("delegate", true, "offer the delegate protocol of Serf; the library offers none by itself")
	join := flag.String("join", "", "a member to join")
	flag.Parse()
	if *delegate {
		config.DelegateProtocolMin, config.DelegateProtocolMax, config.DelegateProtocolVersion = 2, 5, 5
	}
	if *key != "" {
		secret, err := base64.StdEncoding.DecodeString(*key)
		if err != nil {
			log.Fatal(err)
		}
		config.SecretKey = secret
	}

	inbox := make(inbox, 16)
	config.Delegate = inbox

	list, err := memberlist.Create(config)
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		io.Copy(io.Discard, os.Stdin) // returns when the parent process exits
		os.Exit(0)
	}()
	go inbox.answer(list)
	if *join != "" {
		if _, err := list.Join([]string{*join}); err != nil {
			fmt.Println("not joined:", strings.Join(strings.Fields(err.Error()), " "))
		} else {
			fmt.Println("joined")
		}
	}
	for last := ""; ; time.Sleep(50 * time.Millisecond) {
		if now := names(list); now != last {
			fmt.Println("members:", now)
			last = now
		}
	}
}

// messageType is the first byte of an application's message. The other user messages belong to Serf.
const messageType = 0xc1

// inbox is a memberlist.Delegate that only receives messages.
type inbox chan []byte

func (in inbox) NotifyMsg(body []byte) {
	if len(body) > 0 && body[0] == messageType {
		in <- bytes.Clone(body[1:])
	}
}

func (inbox) NodeMeta(int) []byte             { return nil }
func (inbox) GetBroadcasts(int, int) [][]byte { return nil }
func (inbox) LocalState(bool) []byte          { return nil }
func (inbox) MergeRemoteState([]byte, bool)   {}

func (in inbox) answer(list *memberlist.Memberlist) {
	for body := range in {
		from, rest := cutName(body)
		to, payload := cutName(rest)
		answer := bytes.Join([][]byte{{messageType}, to, from, bytes.ToUpper(payload)}, nil)
		for _, member := range list.Members() {
			if member.Name == string(from[1:]) {
				if err := list.SendReliable(member, answer); err != nil {
					log.Print(err)
				}
			}
		}
	}
}

// cutName splits off a name, including its length byte.
func cutName(body []byte) (name, rest []byte) {
	end := 1 + int(body[0])
	return body[:end], body[end:]
}

func names(list *memberlist.Memberlist) string {
	var names []string
	for _, member := range list.Members() {
		names = append(names, member.Name)
	}
	sort.Strings(names)
	return strings.Join(names, " ")
}
