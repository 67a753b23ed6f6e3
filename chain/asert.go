package chain

import "math/big"

// NextBits returns the target that the block after parent must have. It uses a relative variant of ASERT, Bitcoin
// Cash's difficulty adjustment algorithm.
//
// The new target is that of parent, multiplied by 2^((gap − Spacing) / HalfLife). The gap is the time between parent
// and its own parent, but at most Spacing + HalfLife, so the target at most doubles with each block. The original
// ASERT instead compares block times with an absolute schedule: after a night without miners, blocks would come too
// fast until the chain had caught up with the schedule. The relative variant needs only a few half-lives.
func NextBits(p *Params, parent State) Bits {
	if p.OnDemand {
		return p.Easiest
	}
	if parent.Height < 2 { // block 1 may be mined years after the genesis block, so its gap does not reflect the hash rate
		return parent.Bits
	}
	gap := min(int64(parent.Gap), p.Spacing+p.HalfLife)
	exponent := (gap - p.Spacing) * 65536 / p.HalfLife // the division rounds toward zero, unlike the shift in asert
	ref, _ := parent.Bits.Target()
	limit, _ := p.Easiest.Target()
	return asert(ref, exponent, limit).Bits()
}

// asert returns ref·2^(exponent/65536), but at least 1 and at most limit. Like aserti3-2d (Bitcoin Cash, "2020-NOV-15
// ASERT difficulty adjustment algorithm"), it approximates the power of two by a cubic polynomial in fixed-point
// arithmetic. The error is below 0.013 %.
func asert(ref Target, exponent int64, limit Target) Target {
	shifts := exponent >> 16 // an arithmetic shift, which rounds toward minus infinity
	frac := uint64(exponent & 0xffff)
	factor := (195766423245049*frac+971821376*frac*frac+5127*frac*frac*frac+1<<47)>>48 + 65536

	next := ref.n.ToBig()
	next.Mul(next, new(big.Int).SetUint64(factor))
	if shifts -= 16; shifts < 0 {
		next.Rsh(next, uint(-shifts))
	} else if next.BitLen()+int(min(shifts, 512)) > 512 {
		return limit
	} else {
		next.Lsh(next, uint(shifts))
	}
	if next.Sign() == 0 {
		next.SetUint64(1)
	}
	if next.Cmp(limit.n.ToBig()) > 0 {
		return limit
	}
	var t Target
	t.n.SetFromBig(next)
	return t
}
