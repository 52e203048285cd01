// The part that the drivers in Go share; see README.md. Each of them defines the type client.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"log"
	"net"
	"os"
)

type record struct {
	Partition int32   `json:"partition"`
	Offset    int64   `json:"offset"`
	Key       string  `json:"key"`
	Value     *string `json:"value"`
}

type request struct {
	Op, Name, Bootstrap, Ca, User, Password           string
	Output, Compression, Input, Group, Protocol, Rack string
	TransactionalID                                   string `json:"transactional_id"`
	Records, Offsets                                  []record
}

type response struct {
	Error   string   `json:"error,omitempty"`
	Offsets []int64  `json:"offsets,omitempty"`
	Records []record `json:"records,omitempty"`
}

func (r record) valueBytes() []byte {
	if r.Value == nil {
		return nil
	}
	return []byte(*r.Value)
}

func (r *response) add(partition int32, offset int64, key, value []byte) {
	added := record{Partition: partition, Offset: offset, Key: string(key)}
	if text := string(value); text != "" {
		added.Value = &text
	}
	r.Records = append(r.Records, added)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func trusting(file string) *tls.Config {
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(must(os.ReadFile(file)))
	return &tls.Config{RootCAs: authorities}
}

func serve(connection net.Conn) {
	defer connection.Close()
	var c client
	defer c.close()
	decoder, encoder := json.NewDecoder(connection), json.NewEncoder(connection)
	for {
		var in request
		var out response
		if decoder.Decode(&in) != nil {
			return
		}
		if err := c.handle(in, &out); err != nil {
			out.Error = err.Error()
		}
		if encoder.Encode(out) != nil {
			return
		}
	}
}

func main() {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	fmt.Println(listener.Addr().(*net.TCPAddr).Port)
	for {
		go serve(must(listener.Accept()))
	}
}
