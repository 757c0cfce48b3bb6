package io.vicinal.server.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.StagedName;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.Role;
import io.vicinal.server.audit.Refusal;
import io.vicinal.server.flight.call.CallPermit;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Who calls a node. Asked anew each time whether the key is still good: a long request does not
 * outlive it.
 *
 * <p>A request is administration once it passes a check for the role admin. So no route has to say
 * that it is audited, and nobody without that role writes to the log of administration. Thread
 * safe.
 */
public final class Caller implements CallPermit {
  private final Credential credential;
  private final AtomicBoolean administers = new AtomicBoolean();
  private volatile Supplier<JsonNode> body = MissingNode::getInstance;

  Caller(Credential credential) {
    this.credential = credential;
  }

  /** The caller of one request that needs no key. */
  public static Caller anybody() {
    return new Caller(Optional::empty);
  }

  /**
   * Whether the caller may do that with a collection.
   *
   * @param collection its name, or the address of a snapshot of it
   */
  public boolean may(Role role, String collection) {
    return may(credential.key(), role, collectionOf(collection));
  }

  /**
   * Lets those pass who may do that with a collection.
   *
   * @throws VicinalException {@link ErrorCode#FORBIDDEN}, naming the key
   */
  public void require(Role role, String collection) {
    require(role, collection, collection);
  }

  /**
   * As {@link #require}, where a name that was given may be an alias, whose collection is not told.
   */
  void require(Role role, String collection, String given) {
    Optional<ApiKey> known = credential.key();
    if (!may(known, role, collectionOf(collection))) {
      String kind = given.equals(collection) ? "collection" : "the collection of alias";
      throw forbidden(
          known.orElseThrow(), role.text() + " for " + kind + " '" + collectionOf(given) + "'");
    }
    if (role == Role.ADMIN) {
      beginAdministration();
    }
  }

  /**
   * Lets those pass who may do everything.
   *
   * @throws VicinalException {@link ErrorCode#FORBIDDEN}, naming the key
   */
  public void requireEverything() {
    Optional<ApiKey> known = credential.key();
    if (known.isPresent() && !known.get().allowsEverything()) {
      throw forbidden(known.get(), "admin for all collections");
    }
    beginAdministration();
  }

  @Override
  public void requireValid() {
    credential.key();
  }

  @Override
  public int rateLimit() {
    return credential.key().map(key -> key.limits().rate().orElse(0)).orElse(0);
  }

  @Override
  public long reserveBatch(long longestWait) {
    return credential.reserveBatch(longestWait);
  }

  @Override
  public void refundBatch() {
    credential.refundBatch();
  }

  @Override
  public <T> T audited(Supplier<JsonNode> document, Supplier<T> work) {
    body = document;
    String outcome = ErrorCode.INTERNAL.name();
    try {
      T result = work.get();
      outcome = "ok";
      return result;
    } catch (VicinalException e) {
      outcome = e.code().name();
      throw e;
    } finally {
      if (administers.get()) {
        credential.administered(outcome, document);
      }
    }
  }

  /**
   * Says that the body has been read, over which a client may take its time. The key is checked
   * again, and administration that has begun without its parameters is logged with them.
   */
  public void receivedBody() {
    requireValid();
    if (administers.get()) {
      credential.administered("started", body);
    }
  }

  /** Runs a delete by filter, which the audit log records before and after. */
  WriteResult deleting(String collection, Supplier<WriteResult> delete) {
    credential.deleted("started", collection, OptionalLong.empty());
    String outcome = ErrorCode.INTERNAL.name();
    OptionalLong count = OptionalLong.empty();
    try {
      WriteResult result = delete.get();
      outcome = "ok";
      count = OptionalLong.of(result.deleted());
      return result;
    } catch (VicinalException e) {
      outcome = e.code().name();
      throw e;
    } finally {
      credential.deleted(outcome, collection, count);
    }
  }

  /** Logged ahead, so that a crash leaves no change without a trace. */
  private void beginAdministration() {
    if (!administers.getAndSet(true)) {
      credential.administered("started", body);
    }
  }

  private static boolean may(Optional<ApiKey> known, Role role, String collection) {
    return known.map(each -> each.allows(role, collection)).orElse(true);
  }

  private VicinalException forbidden(ApiKey known, String expected) {
    VicinalException error =
        new VicinalException(
            ErrorCode.FORBIDDEN,
            "key '"
                + known.name()
                + "' has role "
                + known.role().text()
                + " for "
                + String.join(", ", known.collections())
                + "; expected one with role "
                + expected);
    credential.refused(Refusal.FORBIDDEN, error);
    return error;
  }

  private static String collectionOf(String address) {
    String name = SnapshotAddress.parse(address).map(SnapshotAddress::collection).orElse(address);
    return StagedName.parse(name).map(StagedName::collection).orElse(name);
  }
}
