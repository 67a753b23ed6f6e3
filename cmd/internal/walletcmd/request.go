package walletcmd

import (
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/mdp/qrterminal/v3"
	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

const (
	uriScheme = "cairn"
	// maximum length of a payment request without its address, in bytes; with a longer one, the QR code would be wider
	// than 80 columns
	maxText = 380
)

// invoice contains the data of a payment request. Its text form is a BIP21 URI with the scheme cairn.
type invoice struct {
	Address string     `json:"address"`
	Amount  rpc.Amount `json:"amount,omitempty"` // requested amount; 0 if the payer chooses it
	Label   string     `json:"label,omitempty"`  // name of the recipient
	Message string     `json:"message,omitempty"`
}

// uri returns the payment request as a URI.
func (v invoice) uri() string {
	q := url.Values{}
	if v.Amount > 0 {
		q.Set("amount", strings.TrimSuffix(strings.TrimRight(v.Amount.String(), "0"), "."))
	}
	if v.Label != "" {
		q.Set("label", v.Label)
	}
	if v.Message != "" {
		q.Set("message", v.Message)
	}
	s := uriScheme + ":" + v.Address
	if len(q) == 0 {
		return s
	}
	return s + "?" + strings.ReplaceAll(q.Encode(), "+", "%20") // in BIP21, a plus sign does not stand for a space
}

// isURI reports whether a text begins like a payment request.
func isURI(s string) bool {
	scheme, _, ok := strings.Cut(s, ":")
	return ok && strings.EqualFold(scheme, uriScheme)
}

// parseURI parses a payment request. If it contains an unknown parameter whose name begins with "req-", parseURI
// returns an error, as BIP21 requires.
func parseURI(s string) (v invoice, err error) {
	u, err := url.Parse(s)
	if err != nil || u.Opaque == "" {
		return v, fmt.Errorf("invalid payment request %.80q: expected a URI like %s:ADDRESS?amount=1.5", s, uriScheme)
	}
	v.Address = u.Opaque
	q, err := url.ParseQuery(strings.ReplaceAll(u.RawQuery, "+", "%2B"))
	if err != nil {
		return v, fmt.Errorf("the payment request %.80q is mistyped or incomplete: %w", s, err)
	}
	for key, values := range q {
		if err := v.setURIParam(key, values); err != nil {
			return v, err
		}
	}
	return v, nil
}

func (v *invoice) setURIParam(key string, values []string) error {
	switch {
	case len(values) > 1 && slices.Contains([]string{"amount", "label", "message"}, key):
		return fmt.Errorf("the payment request sets %q %d times: ask the recipient for a new one", key, len(values))
	case key == "amount":
		amount, err := chain.ParseAmount(values[0])
		if err == nil && amount == 0 {
			err = errors.New("the amount must be above 0")
		}
		if err != nil {
			return fmt.Errorf("the payment request: %w", err)
		}
		v.Amount = rpc.Amount(amount)
	case key == "label":
		v.Label = values[0]
	case key == "message":
		v.Message = values[0]
	case strings.HasPrefix(key, "req-"):
		return fmt.Errorf("the payment request requires %q, which this program does not support: nothing was paid; "+
			"ask the recipient for a request without it", rpc.Clean(key))
	}
	return nil
}

type requestOptions struct {
	Selection
	label, message string
	qr             bool
}

func walletRequestCommand() *cobra.Command {
	var o requestOptions
	cmd := cmdutil.WithNodeFlags(&cobra.Command{
		Use: "request [AMOUNT]", Short: "Make a payment request, as text and as a QR code",
		Long: "Prints a URI with a new address, the amount and a label, which `cairn send` accepts as\n" +
			"its ADDRESS. At a terminal it is also shown as a QR code.",
		Example: "  cairn wallet request 12.5 --label \"Rosa's stones\" --message \"ten of the flat ones\"",
		Args:    cmdutil.RangeArgs(0, "AMOUNT"),
		RunE:    cmdutil.RunE(o.run),
	})
	o.AddFlag(cmd)
	cmdutil.RefuseNegative(cmd, cmdutil.NegativeAmount)
	cmd.Flags().StringVar(&o.label, "label", "", "the `NAME` of the recipient")
	cmd.Flags().StringVar(&o.message, "message", "",
		"a `TEXT` that says what the payment is for; it is part of the request, but not stored in the chain")
	cmd.Flags().BoolVar(&o.qr, "qr", false, "print the QR code even if standard output is not a terminal")
	return cmd
}

func (o *requestOptions) run(env *cmdutil.Env, args []string) (err error) {
	v := invoice{Label: o.label, Message: o.message}
	if len(args) > 0 {
		amount, err := ParseAmount(args[0])
		if err != nil {
			return err
		}
		v.Amount = rpc.Amount(amount)
	}
	if n := len(v.uri()); n > maxText {
		return cmdutil.Usagef("the label and the message are too long for a QR code: the request has %d bytes, at most %d are allowed",
			n, maxText)
	}
	if v.Address, err = o.receiveAddress(env, true); err != nil {
		return err
	}
	result := struct {
		URI string `json:"uri"`
		invoice
	}{v.uri(), v}
	qr := o.qr || cmdutil.IsTerminal(env.Out) && !cmdutil.LegacyLocale() // the code is drawn in UTF-8
	return env.ShowDone(result, func(out io.Writer) { v.print(out, qr) })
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

func (v invoice) print(out io.Writer, draw bool) {
	if draw {
		v.printQRCode(out)
	}
	fmt.Fprintln(out, v.uri())
}

// printQRCode prints the payment request as a QR code. Each line of text contains two rows of the code. The code is
// light on a dark background, but most cameras can read it nevertheless.
func (v invoice) printQRCode(out io.Writer) {
	qrterminal.GenerateWithConfig(v.uri(), qrterminal.Config{
		Level: qrterminal.L, Writer: out, HalfBlocks: true, QuietZone: 2,
		BlackChar: qrterminal.BLACK_BLACK, BlackWhiteChar: qrterminal.BLACK_WHITE,
		WhiteChar: qrterminal.WHITE_WHITE, WhiteBlackChar: qrterminal.WHITE_BLACK,
	})
}
