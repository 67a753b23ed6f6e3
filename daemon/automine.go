package daemon

import (
	"context"
	"errors"
	"fmt"
	"time"

	"cairn/chain"
	"cairn/daemon/internal/automine"
)

// Limits of Config.AutoMine and Config.BlockTime. They keep a typing error from filling the disk.
const (
	MaxAutoMine  = 1000
	MinBlockTime = 10 * time.Millisecond
)

func (cfg Config) checkAutomaticBlocks() error {
	switch {
	case cfg.AutoMine < 0, cfg.AutoMine > MaxAutoMine:
		return fmt.Errorf("daemon: AutoMine is %d, but must be between 0 and %d", cfg.AutoMine, MaxAutoMine)
	case cfg.BlockTime != 0 && cfg.BlockTime < MinBlockTime:
		return fmt.Errorf("daemon: BlockTime is %v, but must be 0 or at least %v", cfg.BlockTime, MinBlockTime)
	case !cfg.Params.OnDemand:
		return fmt.Errorf("daemon: AutoMine and BlockTime need a network with blocks on demand: on %s, set Mine", cfg.Params.Name)
	}
	return nil
}

// openAutoMiner sets d.auto, if the configuration asks for automatic blocks.
func (d *Daemon) openAutoMiner() (err error) {
	if d.cfg.AutoMine == 0 && d.cfg.BlockTime == 0 {
		return nil
	}
	if err := d.cfg.checkAutomaticBlocks(); err != nil {
		return err
	}
	d.auto, err = automine.New(automine.Config{
		Depth: uint64(d.cfg.AutoMine), Interval: d.cfg.BlockTime, Params: d.p, Loop: d.loop, Store: d.cfg.Store, Log: d.log,
		Payee: func() (chain.Address, error) { return d.askGate().payee() }, Mine: d.mineAutomaticBlock,
	})
	return err
}

// runAutoMiner ends when the shutdown begins, because the miner that solves the blocks closes first.
func (d *Daemon) runAutoMiner() {
	ctx, cancel := context.WithCancel(d.life)
	defer cancel()
	d.all.Go(func() {
		d.auto.Run(ctx)
		d.auto.Close()
	})
	select {
	case <-d.closing:
	case <-ctx.Done():
	}
}

func (d *Daemon) mineAutomaticBlock(ctx context.Context, template *chain.Block) (added bool, err error) {
	b, err := nodeBackend{backend{d: d}}.Solve(ctx, template)
	if err != nil {
		return false, err
	}
	err = d.submit(ctx, b, submission{tip: &b.Header.Prev})
	if errors.Is(err, errTipMoved) {
		return false, nil
	}
	return err == nil, err
}

// PauseAutomaticBlocks implements rpc.Mining.
func (nb nodeBackend) PauseAutomaticBlocks(ctx context.Context) (resume func(withhold []chain.Hash) error, err error) {
	if nb.d.auto == nil {
		return func([]chain.Hash) error { return nil }, nil
	}
	return nb.d.auto.Pause(ctx)
}
