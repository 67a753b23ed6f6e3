package main

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"time"

	p2p "github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multistream"

	"cairn/chain"
)

// One connection carries many streams. Each request gets a new one, and its answer comes back on the same, so no
// answer needs to name its request.

const timeout = 10 * time.Second // for one request and its answer

var errOtherNetwork = errors.New("it belongs to another network: check -network-file")

// ask sends a request to a peer, and returns its answer.
func (net *network) ask(ctx context.Context, p peer.ID, r request) (answer, error) {
	message, err := net.exchange(ctx, p, syncProtocol, net.encodeRequest(r))
	if err != nil {
		return answer{}, err
	}
	return net.decodeAnswer(message, r.want)
}

// exchange sends one message to a connected peer on a new stream, and returns the reply. It gives up once ctx ends.
func (net *network) exchange(ctx context.Context, p peer.ID, name string, message []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	s, err := net.host.NewStream(p2p.WithNoDial(ctx, "only reconnect dials"), p, protocol.ID(fullName(net.genesis, name)))
	if errors.Is(err, multistream.ErrNotSupported[protocol.ID]{}) {
		return nil, errOtherNetwork // the names of its protocols differ from ours
	}
	if err != nil {
		return nil, err
	}
	defer s.Close()
	stop := context.AfterFunc(ctx, func() { s.Reset() }) // reads and writes take no context, but a reset ends them
	defer stop()

	if err := writeFrame(s, message); err != nil {
		return nil, err
	}
	reply, err := readFrame(s)
	if ctx.Err() != nil {
		return nil, errors.New("it does not answer")
	}
	return reply, err
}

// handle calls serve for each stream that a peer opens for a protocol. If that fails, the peer gets no answer.
func (net *network) handle(name string, serve func(p2p.Stream) error) {
	net.host.SetStreamHandler(protocol.ID(fullName(net.genesis, name)), func(s p2p.Stream) {
		defer s.Close()
		s.SetDeadline(time.Now().Add(timeout))
		if err := serve(s); err != nil {
			s.Reset()
		}
	})
}

// serveRequest is the other side of ask.
func (net *network) serveRequest(s p2p.Stream) error {
	message, err := readFrame(s)
	if err != nil {
		return err
	}
	r, err := decodeRequest(message)
	if err != nil {
		return err
	}
	return writeFrame(s, net.encodeAnswer(net.answerTo(r), r.want))
}

// writeFrame sends a message after its length, as the only one in this direction of the stream.
func writeFrame(s p2p.Stream, message []byte) error {
	length := binary.AppendUvarint(nil, uint64(len(message)))
	if _, err := s.Write(append(length, message...)); err != nil {
		return err
	}
	return s.CloseWrite()
}

func readFrame(s p2p.Stream) ([]byte, error) {
	r := bufio.NewReader(s)
	length, err := binary.ReadUvarint(r)
	if err != nil {
		return nil, err
	}
	if length > 2*chain.MaxBlockLimit { // longer than any answer to smallnode's requests
		return nil, errors.New("the message is too long")
	}
	message := make([]byte, length)
	_, err = io.ReadFull(r, message)
	return message, err
}
