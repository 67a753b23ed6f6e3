package localnode

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"cairn/internal/datadir"
)

// Service is the systemd unit that runs a node. The zero value means none.
type Service struct {
	Unit string `json:"unit"`           // without the suffix .service
	User bool   `json:"user,omitempty"` // whether the user's own instance of systemd manages it
}

// packaged is the service of docs/cairn.service.
var packaged = Service{Unit: "cairn"}

// These are variables so that tests can change them.
var (
	packagedDir = "/var/lib/cairn"
	systemdDir  = "/run/systemd/system" // exists if systemd has booted the computer
)

// Service returns the service that runs the node, or that should start it.
func (n Node) Service() Service {
	switch {
	case n.Last.Service != Service{}:
		return n.Last.Service
	case n.Process().PID != 0: // a running service has recorded its unit
		return Service{}
	case n.Is(packagedDir) && exists(systemdDir): // the service need never have run
		return packaged
	}
	return Service{}
}

// IsService reports whether the node has a Service.
func (n Node) IsService() bool { return n.Service() != Service{} }

// IsInContainer reports whether the node runs as process 1, so that its container ends with it.
func (n Node) IsInContainer() bool { return n.Process().PID == 1 }

// IsSupervised reports whether systemd or a container's engine is in charge of starting the node.
func (n Node) IsSupervised() bool { return n.IsService() || n.IsInContainer() }

// ServiceOf returns the service of a process that runs the node in the foreground, given its environment.
func (n Node) ServiceOf(pid int, environment []string) Service {
	// Other programs inherit both variables, even a terminal, so only their values count.
	isMainProcess := slices.Contains(environment, "SYSTEMD_EXEC_PID="+strconv.Itoa(pid))
	hasStateDirectory := slices.ContainsFunc(environment, func(entry string) bool {
		list, found := strings.CutPrefix(entry, "STATE_DIRECTORY=")
		return found && slices.ContainsFunc(filepath.SplitList(list), n.Is)
	})
	if !isMainProcess && !hasStateDirectory {
		return Service{}
	}
	cgroups, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", pid)) // the system need not show it
	return serviceIn(string(cgroups))
}

// serviceIn returns the service that the text of /proc/PID/cgroup names, or else the packaged one.
func serviceIn(cgroups string) Service {
	service, ofUser := packaged, false
	for line := range strings.Lines(cgroups) {
		for group := range strings.SplitSeq(strings.TrimSpace(line), "/") {
			switch unit, isService := strings.CutSuffix(group, ".service"); {
			case isService && strings.HasPrefix(unit, "user@"):
				ofUser = true
			case isService:
				service = Service{unit, ofUser}
			}
		}
	}
	return service
}

// MarkAsService records the service of a node that has never started, so that commands know it even if this start
// fails. It creates no data directory, and leaves an existing record alone.
func (n Node) MarkAsService(s Service) {
	if s == (Service{}) || !n.IsNew() || exists(filepath.Join(n.Dir, datadir.LastStart)) {
		return
	}
	_ = Start{Service: s, Dir: n.Dir}.Write(n.Dir) // the node warns if it cannot write its record either
}
