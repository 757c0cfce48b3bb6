package io.vicinal.server;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.server.config.Options;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the address at which a node listens for its peers. */
final class BindAddress {
  private static final Logger LOG = LoggerFactory.getLogger(BindAddress.class);
  private static final Pattern LITERAL = Pattern.compile("[\\d.]+|.*:.*");
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final int ATTEMPTS_PER_WARNING = 40;

  private BindAddress() {}

  /**
   * The address of this machine that a host stands for. It waits for a name however long it takes:
   * DNS may learn of a new container only after its start.
   *
   * @param requireNotStopping throws to end the wait
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} for the IP address of another
   *     machine
   */
  static String await(String host, Runnable requireNotStopping) {
    for (long attempt = 0; ; attempt++) {
      try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getByName(host))) {
        return probe.getInetAddress().getHostAddress();
      } catch (IOException e) {
        String problem =
            "cannot listen for peers at '%s' (%s); expected this machine's address in %s or %s"
                .formatted(
                    host,
                    e.getMessage(),
                    Options.CLUSTER_MEMBERS.key(),
                    Options.CLUSTER_HOST.key());
        if (LITERAL.matcher(host).matches() || Thread.currentThread().isInterrupted()) {
          throw new VicinalException(ErrorCode.INVALID_CONFIGURATION, problem, e);
        }
        if (attempt % ATTEMPTS_PER_WARNING == 0) {
          LOG.warn("waiting for DNS: {}", problem);
        }
      }
      requireNotStopping.run();
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }
}
