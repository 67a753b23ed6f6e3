package walletcmd

import (
	"fmt"
	"io"

	"github.com/mdp/qrterminal/v3"
	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/invoice"
	"cairn/cmd/internal/localwallet"
	"cairn/cmd/internal/terminal"
	"cairn/rpc"
)

// maxText is the maximum length of a payment request without its address, in bytes; with a longer one, the QR code
// would be wider than 80 columns.
const maxText = 380

type requestOptions struct {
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
	localwallet.AddFlag(cmd)
	cmdutil.RefuseNegative(cmd, cmdutil.NegativeAmount)
	cmd.Flags().StringVar(&o.label, "label", "", "the `NAME` of the recipient")
	cmd.Flags().StringVar(&o.message, "message", "",
		"a `TEXT` that says what the payment is for; it is part of the request, but not stored in the chain")
	cmd.Flags().BoolVar(&o.qr, "qr", false, "print the QR code even if standard output is not a terminal")
	return cmd
}

func (o *requestOptions) run(env *cmdutil.Env, args []string) error {
	v := invoice.Request{Label: o.label, Message: o.message}
	if len(args) > 0 {
		amount, err := invoice.ParseAmount(args[0])
		if err != nil {
			return err
		}
		v.Amount = rpc.Amount(amount)
	}
	if n := len(v.URI()); n > maxText {
		return cmdutil.Usagef("the label and the message are too long for a QR code: the request has %d bytes, at most %d are allowed",
			n, maxText)
	}
	to, err := receiveAddress(env, true)
	if err != nil {
		return err
	}
	v.Address = to.Address
	result := struct {
		URI string `json:"uri"`
		invoice.Request
	}{v.URI(), v}
	qr := o.qr || terminal.IsTerminal(env.Out) && !terminal.LegacyLocale() // the code is drawn in UTF-8
	return env.ShowDone(result, func(out io.Writer) { printRequest(out, result.URI, qr) })
}

func printRequest(out io.Writer, uri string, draw bool) {
	if draw {
		printQRCode(out, uri)
	}
	fmt.Fprintln(out, uri)
}

// printQRCode prints the payment request as a QR code. Each line of text contains two rows of the code. The code is
// light on a dark background, but most cameras can read it nevertheless.
func printQRCode(out io.Writer, uri string) {
	qrterminal.GenerateWithConfig(uri, qrterminal.Config{
		Level: qrterminal.L, Writer: out, HalfBlocks: true, QuietZone: 2,
		BlackChar: qrterminal.BLACK_BLACK, BlackWhiteChar: qrterminal.BLACK_WHITE,
		WhiteChar: qrterminal.WHITE_WHITE, WhiteBlackChar: qrterminal.WHITE_BLACK,
	})
}
