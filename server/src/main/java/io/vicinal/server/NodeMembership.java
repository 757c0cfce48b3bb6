package io.vicinal.server;

import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.tls.CertificateFiles;
import io.vicinal.cluster.tls.ReloadingCredentials;
import io.vicinal.server.config.NodeConfiguration;
import java.util.Optional;

/**
 * The place of a node among others, with the credentials that it shows them.
 *
 * @param membership for the database, before which this is opened and after which it is closed
 */
record NodeMembership(Membership membership) implements AutoCloseable {
  /**
   * Waits for its {@link BindAddress}, and reads the credentials, if there are any.
   *
   * @param requireNotStopping throws to end the wait
   * @throws io.vicinal.api.VicinalException {@link io.vicinal.api.ErrorCode#INVALID_CONFIGURATION}
   *     when they cannot be used, or the node is none of the members
   */
  static NodeMembership open(NodeConfiguration configuration, Runnable requireNotStopping) {
    NodeConfiguration.Cluster cluster = configuration.cluster();
    if (cluster.members().isEmpty()) {
      return new NodeMembership(Membership.ALONE);
    }
    // Members are checked before anything is opened for them.
    Membership configured =
        new Membership(
            cluster.name(),
            cluster.node(),
            cluster.members(),
            cluster.replication().factor(),
            cluster.zone(),
            Optional.empty());
    String host = cluster.host().orElse(configured.self().host());
    Membership plain = configured.listeningOn(BindAddress.await(host, requireNotStopping));
    if (cluster.authorities().isEmpty()) {
      return new NodeMembership(plain);
    }
    CertificateFiles files =
        new CertificateFiles(
            configuration.tls().certificate().orElseThrow(),
            configuration.tls().key().orElseThrow(),
            cluster.authorities());
    return new NodeMembership(
        plain.with(
            plain.members().size() == 1
                ? ReloadingCredentials.open(files)
                : ReloadingCredentials.openForMember(files, plain.self().host())));
  }

  @Override
  public void close() {
    membership.credentials().ifPresent(ReloadingCredentials::close);
  }
}
