#!/bin/bash
# Runs docs/examples/sweep.sbatch on a real Slurm whose only node is this machine, kills one of the ten tasks, runs it
# again, and compares the merged file with that of a single run. Usage, in a network namespace of its own:
#
#   unshare --net test/cli/testdata/slurm.sh bin/cairn
set -euo pipefail

program=$(realpath "$1")
examples=$(realpath "$(dirname "$0")/../../../docs/examples")
folder=$(mktemp -d)
cd "$folder"
mkdir state spool bin
ln -s "$program" bin/cairn
export PATH=$folder/bin:$PATH SLURM_CONF=$folder/slurm.conf

# Slurm looks up addresses only if the machine has one besides 127.0.0.1. This one is reserved for examples.
address=192.0.2.1
ip link set lo up
ip address add $address/32 dev lo

cat >slurm.conf <<END
ClusterName=test
SlurmctldHost=$(hostname -s)($address)
NodeName=$(hostname -s) NodeAddr=$address CPUs=8
PartitionName=all Nodes=ALL Default=YES
AuthType=auth/none
CredType=cred/none
SlurmUser=root
StateSaveLocation=$folder/state
SlurmdSpoolDir=$folder/spool
SlurmctldPidFile=$folder/slurmctld.pid
SlurmdPidFile=$folder/slurmd.pid
ProctrackType=proctrack/linuxproc
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
ReturnToService=2
END
slurmctld -D >slurmctld.log 2>&1 &
controller=$!
slurmd -D >slurmd.log 2>&1 &
daemon=$!
trap 'kill $daemon $controller; wait; rm -r "$folder"' EXIT
until sinfo --noheader --format=%T 2>/dev/null | grep -q idle; do sleep 0.2; done

# The example has 3000 runs.
cp "$examples/latency.scenario" .
sed 's/1\.\.1000/1..10/' "$examples/sweep.sbatch" >sweep.sbatch

job=$(sbatch --parsable sweep.sbatch)
until [ -e latency.part-4-of-10.csv ]; do sleep 0.1; done
scancel --signal=KILL --full "${job}_4"
until [ -z "$(squeue --noheader)" ]; do sleep 0.5; done

echo '== without the killed task'
if cairn sim merge latency.csv >/dev/null; then
	echo 'the merge does not notice the missing runs' >&2
	exit 1
fi
echo '== the task again'
sbatch --wait --array=4 sweep.sbatch
cat latency-4.log
cairn sim merge latency.csv --show stale_fraction
echo '== a single run'
cairn sim sweep latency.scenario --set 'links exponential=100ms,500ms,1s' --seeds 1..10 --csv single.csv >/dev/null
cmp latency.csv single.csv
sha256sum latency.csv single.csv
