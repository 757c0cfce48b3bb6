package io.vicinal.core.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.net.ConnectException;
import org.junit.jupiter.api.Test;

class StoreErrorsTest {
  private static VicinalException of(Exception failure) {
    return new StoreErrors("a file", "the trust", "the address", "create it")
        .of("read gs://lake/a", failure, StoreErrors.Answer.none(failure));
  }

  @Test
  void quotesTheNetworkButNoLibraryThatAChannelHasWrapped() {
    assertThat(of(new IOException(new IllegalStateException("upload_id=secret"))))
        .hasMessageNotContaining("secret");
    assertThat(of(new IOException(new IllegalStateException("secret", new ConnectException("no")))))
        .hasMessageContaining("ConnectException: no")
        .hasMessageNotContaining("secret");
  }

  @Test
  void keepsAnInterruptThatALibraryHasWrapped() {
    VicinalException error = of(new IllegalStateException(new InterruptedException()));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(error.code()).isEqualTo(ErrorCode.UNAVAILABLE);
  }
}
