package statustext

import (
	"encoding/json"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
)

// Some commands print a node's result as their JSON. The functions here adapt the commands that it suggests, which the
// node has written for its own computer.

// LocalStatus adapts the result of getstatus.
func LocalStatus(env *cmdutil.Env, raw json.RawMessage, s *rpc.Status) (json.RawMessage, error) {
	fields := map[string]any{}
	if s.Stall != nil {
		fields["stall"] = LocalStall(env, s.Stall)
	}
	var warnings []string
	for _, warning := range s.Warnings {
		warnings = append(warnings, env.MessageOfNode(warning, s.NodeFlags))
	}
	if len(warnings) > 0 {
		fields["warnings"] = warnings
	}
	return replaceFields(raw, fields)
}

// LocalMiningInfo adapts the result of getmininginfo.
func LocalMiningInfo(env *cmdutil.Env, node *rpc.Client, raw json.RawMessage, m *rpc.MiningInfo) (json.RawMessage, error) {
	if !env.JSON || m.Warnings == "" {
		return raw, nil
	}
	s, err := nodeclient.Call[rpc.Status](env.Context(), node, "getstatus")
	if err != nil {
		return nil, err
	}
	return replaceFields(raw, map[string]any{"warnings": env.MessageOfNode(m.Warnings, s.NodeFlags)})
}

// LocalConvergence adapts the result of getconvergence. The commands of the user's own nodes work as they are.
func LocalConvergence(env *cmdutil.Env, info rpc.ConvergenceInfo) *rpc.ConvergenceInfo {
	if _, isOwn := env.Target().AnsweringNode(); !isOwn && info.Stall != nil {
		flags := info.Stall.NodeFlags
		info.Stall = LocalStall(env, info.Stall)
		info.Stall.NodeFlags = flags // released programs may read this field
	}
	return &info
}

// replaceFields replaces some fields of an object. It keeps all others, also unknown ones, but then sorts them.
func replaceFields(raw json.RawMessage, replaced map[string]any) (json.RawMessage, error) {
	if len(replaced) == 0 {
		return raw, nil
	}
	var fields map[string]json.RawMessage
	err := json.Unmarshal(raw, &fields)
	if err != nil {
		return nil, err
	}
	for name, value := range replaced {
		if fields[name], err = json.Marshal(value); err != nil {
			return nil, err
		}
	}
	return json.Marshal(fields)
}
