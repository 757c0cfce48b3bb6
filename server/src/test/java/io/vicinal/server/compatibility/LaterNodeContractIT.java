package io.vicinal.server.compatibility;

import io.vicinal.server.flight.RemoteDatabaseContractIT;
import org.junit.jupiter.api.Tag;

/** The contract of a database, with a node whose responses have keys that the client lacks. */
@Tag("slow") // It repeats the contract; test_client_protocol.py has a call of each kind.
class LaterNodeContractIT extends RemoteDatabaseContractIT {
  @Override
  protected String addressOf(String service) {
    return opened(LaterNode.before(service)).uri();
  }
}
