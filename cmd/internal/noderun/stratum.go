package noderun

import (
	"time"

	"cairn/daemon"
	"cairn/miner/stratum"
	"cairn/rpc"
)

// stratumServer is the node's Stratum server, which gives work to external miners. A nil stratumServer stands for a
// node without one.
type stratumServer struct {
	server *stratum.Server
	cfg    daemon.Config
}

// startStratum starts the Stratum server at the given address. If the address is empty, it starts none, and returns
// nil.
func startStratum(listen string, d *daemon.Daemon, cfg daemon.Config) (*stratumServer, error) {
	if listen == "" {
		return nil, nil
	}
	s, err := stratum.Start(stratum.Config{Params: cfg.Params, Chain: d.Work(), Pay: d.PayoutAddress, Listen: listen, Log: cfg.Logger})
	if err != nil {
		return nil, err
	}
	open := &stratumServer{s, cfg}
	d.SetStratum(open)
	return open, nil
}

// address returns the server's HOST:PORT, or "" if there is none.
func (ss *stratumServer) address() string {
	if ss == nil {
		return ""
	}
	return ss.server.Addr()
}

// close stops the server and disconnects all miners.
func (ss *stratumServer) close() {
	if ss != nil {
		warn(ss.cfg.Logger, "close stratum", ss.server.Close())
	}
}

// Renew implements daemon.StratumServer.
func (ss *stratumServer) Renew() { ss.server.Renew() }

// Status returns the status of the Stratum server, in the form that the RPC interface uses.
func (ss *stratumServer) Status() rpc.StratumStatus {
	s := ss.server.Status()
	sum := rpc.StratumStatus{
		Listen: s.Listen, Connections: s.Connections, Workers: make([]rpc.StratumWorker, len(s.Workers)),
		Shares: sharesOf(&s.Total), Found: s.Total.Blocks, Lost: s.Total.Lost,
	}
	for i := range s.Workers {
		w := ss.workerInfo(&s.Workers[i])
		sum.Workers[i] = w
		sum.Hashrate += w.Hashrate
	}
	return sum
}

func (ss *stratumServer) workerInfo(w *stratum.Worker) rpc.StratumWorker {
	return rpc.StratumWorker{
		Name: w.Name, Pay: ss.cfg.Params.FormatAddress(w.Pay), Connections: w.Connections, Hashrate: uint64(w.HashRate),
		Shares: sharesOf(w),
		Found:  w.Blocks, Lost: w.Lost, Difficulty: w.Difficulty, Last: seconds(w.Last),
	}
}

func sharesOf(w *stratum.Worker) rpc.Shares {
	return rpc.Shares{Accepted: w.Accepted, Stale: w.Stale, Duplicate: w.Duplicate, Low: w.Low, Invalid: w.Invalid}
}

// seconds returns t in seconds since 1970, or 0 if t is the zero time.
func seconds(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.Unix()
}
