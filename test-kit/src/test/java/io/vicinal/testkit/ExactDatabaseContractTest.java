package io.vicinal.testkit;

import io.vicinal.api.VectorDatabase;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("slow") // RemoteDatabaseContractIT passes the contract, and is compared with this database.
class ExactDatabaseContractTest extends VectorDatabaseContract {
  @Override
  protected VectorDatabase open(Path directory) {
    return new ExactDatabase();
  }
}
