package main

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"slices"
)

// maxGap is the length of the longest run of zeros that is stored inside a data segment.
const maxGap = 4096

// The instructions of the expression that gives the address of a data segment.
const (
	opI32Const = 0x41
	opEnd      = 0x0b
)

var errSegments = errors.New("the data segments are not those of Go's linker: active, at constant addresses, and without overlaps")

// segment is a part of the initial memory.
type segment struct {
	address uint64
	data    []byte
}

// mergeSegments joins neighbouring segments in the body of a data section. Go's linker starts a new segment after a few
// zeros, so it writes about 100,000 of them. Their headers compress much worse than the zeros that they replace.
func mergeSegments(body []byte) ([]byte, error) {
	segments, err := readSegments(body)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(segments, func(a, b segment) int { return cmp.Compare(a.address, b.address) })
	var merged []segment
	end := uint64(0)
	for _, s := range segments {
		switch {
		case s.address < end:
			return nil, errSegments
		case len(merged) == 0 || s.address-end > maxGap:
			merged = append(merged, segment{s.address, bytes.Clone(s.data)})
		default:
			last := &merged[len(merged)-1]
			last.data = append(append(last.data, make([]byte, s.address-end)...), s.data...)
		}
		end = s.address + uint64(len(s.data))
	}
	return writeSegments(merged), nil
}

func readSegments(body []byte) (segments []segment, err error) {
	r := bytes.NewBuffer(body)
	count, err := binary.ReadUvarint(r)
	if err != nil {
		return nil, errSegments
	}
	for range count {
		active := bytes.Equal(r.Next(2), []byte{0, opI32Const})
		address, addressErr := binary.ReadUvarint(r) // signed, but never negative
		constant := bytes.Equal(r.Next(1), []byte{opEnd})
		size, sizeErr := binary.ReadUvarint(r)
		if !active || !constant || addressErr != nil || sizeErr != nil || size > uint64(r.Len()) {
			return nil, errSegments
		}
		segments = append(segments, segment{address, r.Next(int(size))})
	}
	return segments, nil
}

func writeSegments(segments []segment) []byte {
	body := binary.AppendUvarint(nil, uint64(len(segments)))
	for _, s := range segments {
		body = binary.AppendUvarint(append(body, 0, opI32Const), s.address)
		if last := len(body) - 1; body[last]&0x40 != 0 { // this bit would be read as the sign
			body[last] |= 0x80
			body = append(body, 0)
		}
		body = append(binary.AppendUvarint(append(body, opEnd), uint64(len(s.data))), s.data...)
	}
	return body
}
