// Which folders of a node a PersistentVolume may be: those where provisioners make volumes, and none that the node itself lives by.
import { expect, it } from 'vitest';
import { isReaching as reaches } from './hostVolume.js';

it.each([
  ...['/', '//', '.', '/var', '/var/lib/', '/opt', '/var/lib/rancher/k3s', '/data/../etc', '..'],
  ...['/etc', '/etc/kubernetes/pki', '//var//lib/./kubelet', 'var/lib/kubelet', '/var/lib/containers/storage', '/var/lib/etcd/member', '/var/lib/rancher/k3s/agent/containerd'],
  ...['/opt/cni/bin', '/usr/local/bin', '/bin', '/lib/modules', '/var/log/pods', '/var/spool/cron/crontabs'],
  // Where some systems have their kubelet, and containerd looks for its shims.
  ...['/sysroot/ostree/deploy', '/var/roothome', '/var/usrlocal/bin', '/var/snap/microk8s/common', '/var/snap/microk8s/7394/credentials', '/var/lib/kubernetes', '/var/lib/minikube/certs'],
  // By a key of his own whoever writes there logs in.
  ...['/home/ubuntu', '/home/ubuntu/', '/home/ubuntu/./.ssh', '/var/home/core/.ssh'],
  ...['/opt/bin', '/home/kubernetes/bin', '/opt/containerd/bin', '/var/lib/cloud/scripts/per-boot', '/home'],
])('%s reaches into the node', (path) => expect(reaches(path)).toBe(true));

it.each(['/opt/local-path-provisioner/pvc-1', '/var/local-path-provisioner/pvc-1', '/var/lib/rancher/k3s/storage/pvc-1', '/var/openebs/local/pvc-1', '/mnt/disks/ssd1', '/data', '/srv/etc', '/library', '/usr2/x', '/var/lib/kubelets', '/home/ubuntu/data', '/var/snap/microk8s/common/default-storage/pvc-1'])(
  '%s does not',
  (path) => expect(reaches(path)).toBe(false),
);

it('does not search a path that is longer than the kernel takes', () => expect(reaches(`/data${'/.'.repeat(3_000)}/x`)).toBe(true));
