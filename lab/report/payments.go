package report

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"strconv"

	"cairn/internal/sheet"
	"cairn/lab/judge"
)

// paymentsMark is the text with which the table of payments begins in every version.
const paymentsMark = "name,payment,payer,payee,sent_s,in_block_s,deep_on_payee_s,deep_on_all_s,undone_depth,fate"

// paymentsTable returns a CSV file with a row for each outcome.
func paymentsTable(outcomes []judge.Outcome) []byte {
	file := bytes.NewBufferString(paymentsMark + ",deep_on_first_s\n")
	w := csv.NewWriter(file)
	for _, o := range outcomes {
		id := ""
		if o.ID != nil {
			id = o.ID.String()
		}
		_ = w.Write([]string{ // writing to a buffer cannot fail
			sheet.Guard(o.Name), id, sheet.Guard(o.Payer), sheet.Guard(o.Payee),
			seconds(o.Sent), seconds(o.InBlock), seconds(o.DeepOnPayee), seconds(o.DeepOnAll),
			strconv.FormatInt(o.UndoneDepth, 10), string(o.Fate), seconds(o.DeepOnFirst),
		})
	}
	w.Flush()
	return file.Bytes()
}

// seconds formats a number of milliseconds as seconds, and judge.Never as an empty cell.
func seconds(ms int64) string {
	if ms == judge.Never {
		return ""
	}
	return fmt.Sprintf("%.3f", float64(ms)/1000)
}
