# For development: only this machine can connect, and needs no key.
data:
  directory: data
search:
  warm-up: 0s
shutdown:
  deadline: 5s
