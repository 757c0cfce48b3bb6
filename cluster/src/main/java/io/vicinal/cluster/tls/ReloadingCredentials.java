package io.vicinal.cluster.tls;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.Daemons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's certificate and trust store for TLS. The files are reloaded when they change; open
 * connections keep the credentials that they began with. Thread safe.
 */
public final class ReloadingCredentials implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingCredentials.class);

  /** How often the files are looked at. */
  private static final long LOOK_SECONDS = 1;

  /** When a file that is not there has changed. */
  private static final FileTime ABSENT = FileTime.fromMillis(0);

  private final CertificateFiles files;
  private final CertificateCheck check;
  private final ReloadingKeyStore identity;
  private final Optional<ReloadingTrustStore> trust;
  private final ScheduledExecutorService watch =
      Executors.newSingleThreadScheduledExecutor(Daemons.named("vicinal-certificates"));

  /** When the files had changed last as they were read, and as they were looked at. */
  private List<FileTime> read;

  private List<FileTime> seen;

  private Credentials inUse;
  private Optional<String> reported = Optional.empty();

  private ReloadingCredentials(CertificateCheck check, List<FileTime> read, Credentials first) {
    this.files = check.files();
    this.check = check;
    this.inUse = first;
    this.read = read;
    this.seen = read;
    this.identity = new ReloadingKeyStore(first);
    this.trust = first.authorities().map(ReloadingTrustStore::new);
  }

  /**
   * Reads the files, and looks at them until it is closed.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} when one is not there, or not
   *     what it should be
   */
  public static ReloadingCredentials open(CertificateFiles files) {
    return open(new CertificateCheck(files, Optional.empty()));
  }

  /**
   * As {@link #open}, for mutual TLS with the other members of a cluster. A certificate that none
   * of them can accept is refused, also as a renewal.
   *
   * @param host where they call this node
   */
  public static ReloadingCredentials openForMember(CertificateFiles files, String host) {
    return open(new CertificateCheck(files, Optional.of(host)));
  }

  private static ReloadingCredentials open(CertificateCheck check) {
    CertificateFiles files = check.files();
    // Before they are read: what changes meanwhile is read again.
    List<FileTime> changed = changed(files);
    Credentials first = check.requireUsable(Credentials.read(files), Instant.now());
    ReloadingCredentials opened = new ReloadingCredentials(check, changed, first);
    opened.report();
    ScheduledFuture<?> unused =
        opened.watch.scheduleWithFixedDelay(
            opened::look, LOOK_SECONDS, LOOK_SECONDS, TimeUnit.SECONDS);
    return opened;
  }

  private static List<FileTime> changed(CertificateFiles files) {
    return files.all().stream().map(ReloadingCredentials::changed).toList();
  }

  private static FileTime changed(Path file) {
    try {
      return Files.getLastModifiedTime(file);
    } catch (IOException e) {
      // Whoever reads it is told more.
      return ABSENT;
    }
  }

  /**
   * Reads what has changed, once it has stopped changing: a new certificate does not fit the old
   * key, and the two are replaced one after the other.
   */
  synchronized void look() {
    try {
      List<FileTime> now = changed(files);
      boolean settled = now.equals(seen);
      seen = now;
      if (settled && !now.equals(read)) {
        // A second try would come to the same, until they change again.
        read = now;
        // All or nothing: what does not fit together is not used.
        Credentials latest = check.requireUsable(Credentials.read(files), Instant.now());
        trust.ifPresent(each -> each.renew(latest.authorities().orElseThrow()));
        identity.renew(latest);
        inUse = latest;
        LOG.info("new connections use the new certificate of {}", files.certificate());
      }
      report();
    } catch (RuntimeException e) {
      LOG.error("Cannot reload the files of TLS, so the former ones count: {}", e.getMessage(), e);
    }
  }

  /** Logs each problem once. Time alone can bring one. */
  private synchronized void report() {
    Optional<String> problem = check.problem(inUse, Instant.now());
    if (!problem.equals(reported)) {
      reported = problem;
      problem.ifPresent(LOG::error);
    }
  }

  /** The earliest expiry in the certificate chain that is in use. */
  public Instant expiry() {
    return identity.expiry();
  }

  /** Shows the certificate of the node, as client and as server. */
  public X509ExtendedKeyManager identity() {
    return identity;
  }

  /**
   * Believes whoever has a certificate of the authorities; empty without them. Whether that of a
   * server is for its host is checked where the connection asks for it, as those of gRPC do.
   */
  public Optional<X509ExtendedTrustManager> trust() {
    return trust.map(Function.identity());
  }

  /** Looks at the files no more. What it gave away goes on with what was in them. */
  @Override
  public void close() {
    watch.shutdownNow();
  }
}
