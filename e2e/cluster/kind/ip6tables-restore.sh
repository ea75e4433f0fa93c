#!/shell
# kube-router 2.1.0 makes its sets of IPv6 as inet6:NAME and asks for them as NAME, and it rejects neighbour discovery between a pod and its node.
while IFS= read -r line; do
  while [ "${line#*-set KUBE-}" != "$line" ]; do line="${line%%-set KUBE-*}-set inet6:KUBE-${line#*-set KUBE-}"; done
  case $line in
    '-A KUBE-POD-FW-'*' -j REJECT'*)
      chain=${line#-A }
      for type in neighbour-solicitation neighbour-advertisement; do echo "-I ${chain%% *} 1 -p ipv6-icmp --icmpv6-type $type -j ACCEPT"; done
  esac
  printf '%s\n' "$line"
done | /usr/sbin/ip6tables-restore "$@"
