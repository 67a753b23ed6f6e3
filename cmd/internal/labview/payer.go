package labview

import (
	"context"

	"cairn/lab"
)

// Payer makes a small payment from the first node of a lab to the second.
type Payer func(ctx context.Context, l *lab.Lab) error
