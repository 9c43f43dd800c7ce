# Starts a Kubernetes of one node, in the namespaces and the folder that cluster.ts has prepared. Each program writes to logs/NAME.
set -euo pipefail
node=10.78.0.1
PATH=$(printf '%s:' "$PWD"/clients/{kubernetes-*,etcd,coredns,traefik}/bin)/usr/sbin:/usr/bin
export PATH HOME=$PWD KUBECONFIG=$PWD/kubeconfig
# Linux shares the CPU among sessions. In the session of the tests, the control plane would get less than any one daemon of a pod.
start() { setsid "$@" >"logs/$1" 2>&1 & }
retry() { until "$@" >logs/retry 2>&1; do sleep 1; done; }

mkdir logs cni var volumes
mount -t tmpfs tmpfs /run
mount --bind var /var
mount --make-rshared /
ln -s /run /var/run
hostname node
ip link set lo up
ip link add pods address 02:00:00:00:00:01 type bridge
ip address add $node/24 dev pods
ip link set pods up
ip route add 10.79.0.0/24 dev pods

openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=kubernetes \
  -addext "subjectAltName=IP:$node,DNS:kubernetes.default.svc,DNS:*.example.test" 2>logs/openssl
token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >tokens.csv
cat >kubeconfig <<END
apiVersion: v1
kind: Config
clusters: [{ name: test, cluster: { server: "https://$node:6443", certificate-authority: $PWD/cert.pem } }]
users: [{ name: admin, user: { token: "$token" } }]
contexts: [{ name: test, context: { cluster: test, user: admin } }]
current-context: test
END
chmod 600 kubeconfig
cat >cni/pods.conf <<END
{ "cniVersion": "0.4.0", "name": "pods", "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": { "type": "host-local", "subnet": "10.78.0.0/24" } }
END
cat >containerd.toml <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:local"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
cni = { bin_dir = "/usr/lib/cni", conf_dir = "$PWD/cni" }
END
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
featureGates: { KubeletInUserNamespace: true }
cgroupsPerQOS: false
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
oomScoreAdj: 0
syncFrequency: 10s
localStorageCapacityIsolation: false
imageGCHighThresholdPercent: 100
evictionHard: { memory.available: 1Mi }
volumePluginDir: /var/volume-plugins
authentication: { anonymous: { enabled: true } }
authorization: { mode: AlwaysAllow }
clusterDomain: cluster.local
clusterDNS: [$node]
resolvConf: ""
END
# With the cache, a new pod's name keeps its old address for five seconds.
cat >Corefile <<END
. {
  cache
  kubernetes cluster.local {
    kubeconfig $KUBECONFIG test
  }
}
END

start etcd --listen-client-urls=http://127.0.0.1:2379 --advertise-client-urls=http://127.0.0.1:2379 --unsafe-no-fsync
start kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=$node --service-cluster-ip-range=10.79.0.0/24 \
  --tls-cert-file=cert.pem --tls-private-key-file=key.pem --token-auth-file=tokens.csv --authorization-mode=RBAC \
  --service-account-issuer=test --service-account-key-file=key.pem --service-account-signing-key-file=key.pem \
  --kubelet-preferred-address-types=InternalIP
start containerd --config=containerd.toml
retry ctr version
ctr --namespace=k8s.io images import images.tar
retry kubectl get --raw=/readyz
start kube-controller-manager --kubeconfig=kubeconfig --leader-elect=false --secure-port=0 --root-ca-file=cert.pem
start kube-scheduler --kubeconfig=kubeconfig --leader-elect=false --secure-port=0
start kubelet --kubeconfig=kubeconfig --config=kubelet.yaml --node-ip=$node
start coredns
start traefik --global.checkNewVersion=false --entryPoints.https.address=:443 --entryPoints.https.http.tls --providers.kubernetesIngress \
  --accessLog --accessLog.filters.statusCodes=404,500-599
retry kubectl wait --for=condition=Ready node/node
start kube-proxy --kubeconfig=kubeconfig --feature-gates=KubeletInUserNamespace=true --oom-score-adj=0 --masquerade-all \
  --conntrack-max-per-core=0 --conntrack-tcp-timeout-established=0 --conntrack-tcp-timeout-close-wait=0
