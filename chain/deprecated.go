package chain

// Former names, kept so that programs written for earlier versions still compile.

// Brief is the former name of CompactBlock.
//
// Deprecated: use CompactBlock.
type Brief = CompactBlock

// CheckBrief is the former name of CheckCompactBlock.
//
// Deprecated: use CheckCompactBlock.
func CheckBrief(p *Params, b *CompactBlock) error { return CheckCompactBlock(p, b) }

// LargestBrief is the former name of LargestCompactBlock.
//
// Deprecated: use LargestCompactBlock.
func LargestBrief(maxBlock int) int { return LargestCompactBlock(maxBlock) }

// DecodeBrief is the former name of DecodeCompactBlock.
//
// Deprecated: use DecodeCompactBlock.
func DecodeBrief(raw []byte) (*CompactBlock, error) { return DecodeCompactBlock(raw) }

// Remembered is the former name of DecodeTrusted.
//
// Deprecated: use DecodeTrusted.
func Remembered(id Hash, raw []byte) (CheckedBlock, error) { return DecodeTrusted(id, raw) }
