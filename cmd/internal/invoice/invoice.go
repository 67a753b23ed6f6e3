// Package invoice reads and writes payment requests, for the commands that make, pay and await them.
package invoice

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
)

const uriScheme = "cairn"

// Request contains the data of a payment request. Its text form is a BIP21 URI with the scheme cairn.
type Request struct {
	Address string     `json:"address"`
	Amount  rpc.Amount `json:"amount,omitempty"` // requested amount; 0 if the payer chooses it
	Label   string     `json:"label,omitempty"`  // name of the recipient
	Message string     `json:"message,omitempty"`
}

// URI returns the payment request as a URI.
func (r Request) URI() string {
	q := url.Values{}
	if r.Amount > 0 {
		q.Set("amount", r.Amount.Text())
	}
	if r.Label != "" {
		q.Set("label", r.Label)
	}
	if r.Message != "" {
		q.Set("message", r.Message)
	}
	s := uriScheme + ":" + r.Address
	if len(q) == 0 {
		return s
	}
	return s + "?" + strings.ReplaceAll(q.Encode(), "+", "%20") // in BIP21, a plus sign does not stand for a space
}

// IsURI reports whether a text begins like a payment request.
func IsURI(s string) bool {
	scheme, _, ok := strings.Cut(s, ":")
	return ok && strings.EqualFold(scheme, uriScheme)
}

// escapeText escapes the characters that are text in BIP21, but not in the query of a web form.
var escapeText = strings.NewReplacer("+", "%2B", ";", "%3B")

// parseURI parses a payment request. Unlike BIP21, it refuses every unknown parameter, because that may be a mistyped
// amount, without which any payment would count.
func parseURI(s string) (v Request, err error) {
	u, err := url.Parse(strings.ReplaceAll(s, "#", "%23")) // a request has no fragment, so # is text
	if err != nil || u.Opaque == "" {
		return v, fmt.Errorf("invalid payment request %.80q: expected a URI like %s:ADDRESS?amount=1.5", s, uriScheme)
	}
	v.Address = u.Opaque
	q, err := url.ParseQuery(escapeText.Replace(u.RawQuery))
	if err != nil {
		return v, fmt.Errorf("the payment request %.80q is mistyped or incomplete: %w", s, err)
	}
	params := url.Values{}
	for key, values := range q {
		key = strings.ToLower(key) // QR codes are smaller in capitals
		params[key] = append(params[key], values...)
	}
	for _, key := range slices.Sorted(maps.Keys(params)) {
		if err := v.setURIParam(key, params[key]); err != nil {
			return v, err
		}
	}
	return v, nil
}

func (r *Request) setURIParam(key string, values []string) error {
	switch key {
	case "amount":
		amount, err := chain.ParseAmount(values[0])
		if err == nil && amount == 0 {
			err = errors.New("the amount must be above 0")
		}
		if err != nil {
			return fmt.Errorf("the payment request: %w", err)
		}
		r.Amount = rpc.Amount(amount)
	case "label":
		r.Label = values[0]
	case "message":
		r.Message = values[0]
	default:
		return fmt.Errorf("the payment request has the part %.40q, but this program knows only amount, label and message: "+
			"correct it, or ask the recipient for a new request", key)
	}
	if len(values) > 1 {
		return fmt.Errorf("the payment request sets %q %d times: ask the recipient for a new one", key, len(values))
	}
	return nil
}

// FromArgs parses a command's argument ADDRESS, which may be a payment request, and the optional AMOUNT after it. It
// does not check the address.
func FromArgs(args []string) (v Request, err error) {
	v.Address = valuetext.Sanitize(args[0])
	if uri := sanitizeRequest(args[0]); IsURI(uri) {
		if v, err = parseURI(uri); err != nil {
			return v, cmdutil.Usagef("%w", err)
		}
	}
	if len(args) == 1 {
		return v, nil
	}
	amount, err := ParseAmount(args[1])
	if err != nil {
		return v, err
	}
	if v.Amount > 0 && v.Amount != rpc.Amount(amount) {
		return v, cmdutil.Usagef("the payment request asks for %v CRN, not for %v: omit AMOUNT, or give its address %s",
			v.Amount.Text(), amount.Text(), v.Address)
	}
	v.Amount = rpc.Amount(amount)
	return v, nil
}

// ParseAmount parses an amount, and returns an error if it is 0.
func ParseAmount(s string) (chain.Amount, error) {
	amount, err := chain.ParseAmount(sanitizeAmount(s))
	if err != nil {
		return 0, cmdutil.Usagef("%w", err)
	}
	if amount == 0 {
		return 0, cmdutil.Usagef("the amount must be above 0")
	}
	return amount, nil
}

// sanitizeAmount cleans up an amount that the user has copied from a text. It removes surrounding spaces and the unit.
func sanitizeAmount(s string) string {
	s = strings.TrimSpace(s)
	return strings.TrimSpace(strings.TrimSuffix(s, "CRN"))
}

// sanitizeRequest cleans up a payment request that the user has copied from a message. It removes line breaks, but not
// spaces, because the label may contain some.
func sanitizeRequest(s string) string {
	return strings.TrimSpace(strings.NewReplacer("\r", "", "\n", "").Replace(s))
}
