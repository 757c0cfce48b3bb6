# A node on a small device, for the programs of that device. Start it with
# VICINAL_JAVA_OPTS="-Xmx256m -XX:+UseSerialGC".
data:
  directory: /var/lib/vicinal/data
merge:
  pace: 8MiB  # Leaves slow flash memory to searches.
search:
  cache: none
  warm-up: 0s
rest:
  max-body: 4MiB
  scan-limit: 1000
log:
  level: warn  # No line for each request.
