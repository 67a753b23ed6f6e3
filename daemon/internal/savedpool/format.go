package savedpool

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"cairn/chain"
)

var errDamaged = errors.New("its checksum or format is wrong")

// savedTx is a transaction that was read from disk.
type savedTx struct {
	tx     *chain.Tx
	own    bool
	yields bool // whether the transaction must not replace another one in the mempool
}

func appendSavedTx(b []byte, tx chain.CheckedTx, own bool) []byte {
	flag := byte(0)
	if own {
		flag = 1
	}
	b = binary.AppendUvarint(append(b, flag), uint64(tx.Size()))
	return tx.Tx().Append(b)
}

// sealSaved adds a header with the format version and a checksum to encoded transactions.
func sealSaved(b []byte) []byte {
	head := binary.BigEndian.AppendUint32([]byte{savedFormat}, crc32.ChecksumIEEE(b))
	return append(head, b...)
}

// decodeSaved decodes the transactions in a database value or the mempool's file. If the checksum or any transaction
// is wrong, it returns an error.
func decodeSaved(b []byte) (list []savedTx, err error) {
	if len(b) < 5 || b[0] != savedFormat || binary.BigEndian.Uint32(b[1:5]) != crc32.ChecksumIEEE(b[5:]) {
		return nil, errDamaged
	}
	for b = b[5:]; len(b) > 0; {
		size, n := binary.Uvarint(b[1:])
		if b[0] > 1 || n <= 0 || size > uint64(len(b)-1-n) {
			return nil, errDamaged
		}
		end := 1 + n + int(size)
		tx, err := chain.DecodeTx(b[1+n : end])
		if err != nil {
			return nil, fmt.Errorf("%w: %w", errDamaged, err)
		}
		list = append(list, savedTx{tx: tx, own: b[0] == 1})
		b = b[end:]
	}
	return list, nil
}
