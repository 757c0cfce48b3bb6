package io.vicinal.cluster.raft.ratis;

import static io.vicinal.cluster.raft.ratis.Replica.PATIENCE;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.tls.CertificateFiles;
import io.vicinal.cluster.tls.ReloadingCredentials;
import io.vicinal.testkit.TestCertificate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log that three nodes keep, which know each other by their certificates. */
class SecureReplicasIT {
  /** Whoever may take part does so in less. */
  private static final Duration WHILE = Duration.ofSeconds(3);

  private final Path folder;
  private final TestCertificate authority;

  /** All members are at one host, and may show the same. */
  private final TestCertificate member;

  private final List<Replica> replicas;
  private final List<ReloadingCredentials> opened = new ArrayList<>();

  SecureReplicasIT(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.authority = TestCertificate.create(folder, "authority");
    this.member = authority.sign("member");
    this.replicas = Replica.three(folder);
  }

  @AfterEach
  void stop() {
    replicas.forEach(Replica::stop);
    opened.forEach(ReloadingCredentials::close);
  }

  @Test
  void agreeWithWhomTheirAuthorityKnows() {
    for (Replica replica : replicas) {
      replica.start(credentials(member));
    }
    submit("a");
    awaitTexts(replicas, "a");
  }

  @Test
  @Tag("slow") // Other tests here refuse a foreign authority, and renew a certificate.
  void leaveOutWhoseCertificateIsOfAnotherAuthorityUntilItIsRenewed() throws IOException {
    leavesOutUntilRenewed(TestCertificate.create(folder, "stranger"));
  }

  @Test
  void leaveOutWhoseCertificateIsForAnotherHostUntilItIsRenewed() throws IOException {
    leavesOutUntilRenewed(authority.sign("elsewhere", "elsewhere.example"));
  }

  private void leavesOutUntilRenewed(TestCertificate wrong) throws IOException {
    Replica last = startOthers();
    last.start(credentials(wrong));
    assertLeftOut(last);
    Files.copy(member.key(), wrong.key(), StandardCopyOption.REPLACE_EXISTING);
    Files.copy(member.certificate(), wrong.certificate(), StandardCopyOption.REPLACE_EXISTING);
    awaitTexts(replicas, "a");
  }

  @Test
  @Tag("slow") // takeEachKindOfRequestFromMembersAlone also refuses a peer without TLS.
  void leaveOutWhoTalksInClearText() {
    Replica last = startOthers();
    last.start();
    assertLeftOut(last);
    last.stop();
    last.start(credentials(member));
    awaitTexts(replicas, "a");
  }

  @Test
  void answerOnlyThoseWhoShowACertificateOfTheirAuthority() throws Exception {
    Replica replica = replicas.get(0);
    ReloadingCredentials known = credentials(member);
    replica.start(known);
    assertThat(firstByte(replica, known.identity())).isNotNegative();
    assertThatThrownBy(() -> firstByte(replica)).isInstanceOf(IOException.class);
    ReloadingCredentials stranger = credentials(TestCertificate.create(folder, "stranger"));
    assertThatThrownBy(() -> firstByte(replica, stranger.identity()))
        .isInstanceOf(IOException.class);
  }

  @Test
  void takeEachKindOfRequestFromMembersAlone() {
    List<PeerRequest.Kind> answered = new CopyOnWriteArrayList<>();
    replicas.get(0).start(credentials(member));
    replicas
        .get(0)
        .logs()
        .answer(request -> {
          answered.add(PeerRequest.decode(request).kind());
          return CompletableFuture.completedFuture(ByteBuffer.allocate(1));
        });
    Replica caller = replicas.get(1);

    caller.start();
    assertThat(askEachKindAndStop(caller)).as("without a certificate").containsOnly(false);
    for (TestCertificate wrong :
        List.of(TestCertificate.create(folder, "client"), authority.signExpired("expired"))) {
      caller.start(credentials(wrong));
      assertThat(askEachKindAndStop(caller)).as("%s", wrong).containsOnly(false);
    }
    assertThat(answered).isEmpty();

    caller.start(credentials(member));
    assertThat(askEachKindAndStop(caller)).containsOnly(true);
    assertThat(answered).containsOnly(PeerRequest.Kind.values());
  }

  private List<Boolean> askEachKindAndStop(Replica caller) {
    Peers peers = caller.logs().peers();
    String node = replicas.get(0).member.node();
    List<CompletableFuture<ByteBuffer>> asked =
        Stream.of(PeerRequest.Kind.values())
            .map(kind -> new PeerRequest(kind, Replica.LOG, ByteBuffer.allocate(0)).encode())
            .flatMap(
                request -> Stream.of(peers, peers.overStreams()).map(way -> way.ask(node, request)))
            .toList();
    List<Boolean> answered =
        asked.stream()
            .map(each -> each.handle((answer, failure) -> failure == null).join())
            .toList();
    caller.stop();
    return answered;
  }

  @Test
  void doNotStartWithoutAuthorities() {
    CertificateFiles files =
        new CertificateFiles(authority.certificate(), authority.key(), Optional.empty());
    try (ReloadingCredentials credentials = ReloadingCredentials.open(files)) {
      assertRefused(
          ErrorCode.INVALID_CONFIGURATION,
          () -> replicas.get(0).start(credentials),
          "authorities of TLS are not set");
    }
  }

  /** What a member says first to whoever connects to it, with a certificate or without. */
  private int firstByte(Replica replica, KeyManager... identity)
      throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    TrustManager trust = opened.get(0).trust().orElseThrow();
    context.init(identity, new TrustManager[] {trust}, null);
    try (SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(replica.member.host(), replica.member.port())) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      return socket.getInputStream().read();
    }
  }

  private ReloadingCredentials credentials(TestCertificate shown) {
    ReloadingCredentials credentials =
        ReloadingCredentials.open(
            new CertificateFiles(
                shown.certificate(), shown.key(), Optional.of(authority.certificate())));
    opened.add(credentials);
    return credentials;
  }

  /** Starts all but the last, which is returned, and gives them an entry that it lacks. */
  private Replica startOthers() {
    List<Replica> others = replicas.subList(0, 2);
    for (Replica replica : others) {
      replica.start(credentials(member));
    }
    submit("a");
    awaitTexts(others, "a");
    return replicas.get(2);
  }

  private void submit(String text) {
    Replica leader = Replica.leader(replicas);
    leader.awaitReady();
    leader.submit(text);
  }

  private static void assertLeftOut(Replica replica) {
    await().during(WHILE).atMost(PATIENCE).until(() -> replica.machine.texts().isEmpty());
    assertThat(replica.log().ready()).isNotDone();
  }

  private static void awaitTexts(List<Replica> replicas, String... texts) {
    for (Replica replica : replicas) {
      await().atMost(PATIENCE).until(() -> replica.machine.texts().equals(List.of(texts)));
    }
  }
}
