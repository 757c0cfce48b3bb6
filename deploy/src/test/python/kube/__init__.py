"""A Kubernetes cluster on loopback: the real control plane, and a stand-in for the kubelet."""
