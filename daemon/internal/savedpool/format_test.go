package savedpool

import (
	"bytes"
	"encoding/binary"
	"errors"
	"reflect"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testproc"
)

// encodeUnchecked is like appendSavedTx and sealSaved, for transactions that may be invalid.
func encodeUnchecked(list []savedTx) []byte {
	var b []byte
	for _, s := range list {
		flag := byte(0)
		if s.own {
			flag = 1
		}
		b = s.tx.Append(binary.AppendUvarint(append(b, flag), uint64(s.tx.Size())))
	}
	return sealSaved(b)
}

func FuzzDecodeSaved(f *testing.F) {
	const headerSize = 5
	p := chaintest.Easy()
	var body []byte
	var want []savedTx
	f.Add(sealSaved(nil), false)
	for i, own := range []bool{true, false} {
		tx := chaintest.Pay(p, chaintest.Funds(p, i), chaintest.Key(i), 1000, chain.Output{Value: 5000, To: chaintest.Address(2)})
		body = appendSavedTx(body, chaintest.CheckTx(p, tx), own)
		want = append(want, savedTx{tx: tx, own: own})
		raw := sealSaved(body)
		list, err := decodeSaved(raw)
		if err != nil || !bytes.Equal(encodeUnchecked(list), raw) || !bytes.Equal(encodeUnchecked(want), raw) {
			f.Fatalf("%x decodes as %v, %v", raw, list, err)
		}
		f.Add(raw, true)
		f.Add(slices.Concat(raw[:1], []byte("CRC?"), body), false)
	}
	f.Fuzz(func(t *testing.T, raw []byte, seal bool) {
		sealed := sealSaved(raw[min(headerSize, len(raw)):])
		if seal {
			raw = sealed
		}
		var list []savedTx
		var err error
		if took, more := testproc.AllocatesMore(4096+32*len(raw), func() { list, err = decodeSaved(raw) }); more {
			t.Fatalf("decoding %x allocates %d bytes", raw, took)
		}
		if err != nil {
			if !errors.Is(err, errDamaged) || list != nil {
				t.Errorf("%x: %d transactions, %v", raw, len(list), err)
			}
			return
		}
		if !bytes.Equal(raw, sealed) {
			t.Fatalf("%x is accepted with a wrong format or checksum", raw)
		}
		again := encodeUnchecked(list)
		if len(again) >= len(raw) && !bytes.Equal(again, raw) { // a padded varint makes raw longer
			t.Errorf("%x encodes as %x", raw, again)
		}
		if got, err := decodeSaved(again); err != nil || !reflect.DeepEqual(got, list) {
			t.Errorf("%x encodes as %x, which decodes differently (%v)", raw, again, err)
		}
	})
}
