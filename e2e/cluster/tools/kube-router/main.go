// Runs kube-router's own controller of NetworkPolicies with iptables, and none of its others, as k3s does.
// The whole program has a BGP router and Amazon's SDK too, which take minutes to compile. Flags are kube-router's.
package main

import (
	"log"
	"sync"

	"github.com/cloudnativelabs/kube-router/v2/pkg/controllers/netpol"
	"github.com/cloudnativelabs/kube-router/v2/pkg/healthcheck"
	"github.com/cloudnativelabs/kube-router/v2/pkg/options"
	"github.com/cloudnativelabs/kube-router/v2/pkg/svcip"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
)

type watches struct{ pods, namespaces, policies cache.SharedIndexInformer }

func (w watches) Pods() cache.SharedIndexInformer            { return w.pods }
func (w watches) Namespaces() cache.SharedIndexInformer      { return w.namespaces }
func (w watches) NetworkPolicies() cache.SharedIndexInformer { return w.policies }

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// watch returns when all is listed: rules that were made of less would open what is closed.
func watch(client kubernetes.Interface) watches {
	factory := informers.NewSharedInformerFactory(client, 0)
	core := factory.Core().V1()
	all := watches{core.Pods().Informer(), core.Namespaces().Informer(), factory.Networking().V1().NetworkPolicies().Informer()}
	factory.Start(wait.NeverStop)
	factory.WaitForCacheSync(wait.NeverStop)
	return all
}

func main() {
	config := options.NewKubeRouterConfig()
	config.AddFlags(pflag.CommandLine)
	pflag.Parse()
	client := must(kubernetes.NewForConfig(must(clientcmd.BuildConfigFromFlags("", config.Kubeconfig))))
	services := must(svcip.NewValidator(svcip.Config{ClusterIPCIDRs: config.ClusterIPCIDRs, EnableIPv4: config.EnableIPv4, EnableIPv6: config.EnableIPv6}))
	tables, sets, err := netpol.NewIPTablesHandlers(config)
	if err != nil {
		log.Fatal(err)
	}
	controller := must(netpol.NewNetworkPolicyController(client, config, watch(client), new(sync.Mutex), nil, tables, sets, services, nil))
	beats, running := make(chan *healthcheck.ControllerHeartbeat), new(sync.WaitGroup)
	running.Add(1)
	go controller.Run(beats, wait.NeverStop, running)
	// It waits until each is taken.
	for range beats {
	}
}
