package wallet

import (
	"crypto/pbkdf2"
	"crypto/sha256"
	"crypto/sha512"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"cairn/internal/english"

	"golang.org/x/text/unicode/norm"
)

// wordList is the English word list of BIP39 (bip-0039/english.txt). It contains 2048 words in alphabetical order. The
// first four letters identify a word.
//
//go:embed english.txt
var wordList string

var words = strings.Fields(wordList)

const (
	wordBits   = 11 // bits per word, because the list has 2048 words
	newEntropy = 16 // bytes of entropy in a new mnemonic, which result in twelve words
	seedRounds = 2048
	seedSize   = 64 // size of the seed in bytes
)

// ErrMnemonic is wrapped by all errors about an invalid mnemonic.
var ErrMnemonic = errors.New("not a BIP39 mnemonic")

// NewMnemonic reads 128 bits from the given reader and encodes them as twelve English words (BIP39).
func NewMnemonic(random io.Reader) (string, error) {
	entropy := make([]byte, newEntropy)
	if _, err := io.ReadFull(random, entropy); err != nil {
		return "", fmt.Errorf("draw a mnemonic: %w", err)
	}
	return Mnemonic(entropy)
}

// Mnemonic encodes entropy as English words. The entropy must have 16, 20, 24, 28 or 32 bytes, and the result has
// three words for every four bytes (BIP39, "Generating the mnemonic").
func Mnemonic(entropy []byte) (string, error) {
	if len(entropy) < 16 || len(entropy) > 32 || len(entropy)%4 != 0 {
		return "", fmt.Errorf("%d bytes of entropy: a mnemonic has 16, 20, 24, 28 or 32", len(entropy))
	}
	sum := sha256.Sum256(entropy)
	bits := append(slices.Clone(entropy), sum[0])
	phrase := make([]string, len(entropy)/4*3)
	for i := range phrase {
		phrase[i] = words[wordAt(bits, i)]
	}
	return strings.Join(phrase, " "), nil
}

// Entropy returns the bytes that an English mnemonic encodes. It ignores case and extra spaces. Every error wraps
// ErrMnemonic, and says whether a word is unknown, the number of words is wrong, or the checksum is wrong (BIP39).
func Entropy(mnemonic string) ([]byte, error) {
	phrase := strings.Fields(normalize(mnemonic))
	if n := len(phrase); n < 12 || n > 24 || n%3 != 0 {
		return nil, fmt.Errorf("%w: it has %s; 12, 15, 18, 21 or 24 are needed", ErrMnemonic, english.Plural(n, "word", "words"))
	}
	bits := make([]byte, len(phrase)/3*4+1)
	for i, word := range phrase {
		index, found := slices.BinarySearch(words, word)
		if !found {
			return nil, fmt.Errorf("%w: word %d, %q, is not in the English list%s", ErrMnemonic, i+1, word, suggestion(word))
		}
		putWord(bits, i, index)
	}
	entropy := bits[:len(bits)-1]
	sum := sha256.Sum256(entropy)
	unused := 8 - len(entropy)/4
	if sum[0]>>unused != bits[len(entropy)]>>unused {
		return nil, fmt.Errorf("%w: every word is known but the checksum does not fit; look for a swapped or mistaken word", ErrMnemonic)
	}
	return entropy, nil
}

// Seed returns the 64 bytes from which BIP32 derives the master key. They are the result of 2048 rounds of
// PBKDF2-HMAC-SHA512 over the words. extra is the optional passphrase defined by BIP39, which is part of the salt. It
// is not the passphrase of the wallet file, and it is empty for wallets created by Cairn.
func Seed(mnemonic, extra string) ([]byte, error) {
	if _, err := Entropy(mnemonic); err != nil {
		return nil, err
	}
	salt := "mnemonic" + norm.NFKD.String(extra)
	return pbkdf2.Key(sha512.New, normalize(mnemonic), []byte(salt), seedRounds, seedSize)
}

func normalize(mnemonic string) string {
	return strings.Join(strings.Fields(strings.ToLower(norm.NFKD.String(mnemonic))), " ")
}

// wordAt returns the i-th group of eleven bits in a bit string, most significant bit first.
func wordAt(bits []byte, i int) int {
	index := 0
	for bit := i * wordBits; bit < (i+1)*wordBits; bit++ {
		index = index<<1 | int(bits[bit/8]>>(7-bit%8)&1)
	}
	return index
}

func putWord(bits []byte, i, index int) {
	for n := range wordBits {
		bit := i*wordBits + n
		bits[bit/8] |= byte(index>>(wordBits-1-n)&1) << (7 - bit%8)
	}
}

// suggestion returns a hint for a mistyped word if a word in the list starts with the same three or four letters.
func suggestion(word string) string {
	const telling = 4
	for n := min(telling, len(word)); n >= 3; n-- {
		i, _ := slices.BinarySearch(words, word[:n])
		if i < len(words) && strings.HasPrefix(words[i], word[:n]) {
			return fmt.Sprintf("; did you mean %q?", words[i])
		}
	}
	return ""
}
