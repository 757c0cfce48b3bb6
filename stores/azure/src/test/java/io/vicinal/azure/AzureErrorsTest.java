package io.vicinal.azure;

import static org.assertj.core.api.Assertions.assertThat;

import com.azure.core.exception.ClientAuthenticationException;
import com.azure.identity.CredentialUnavailableException;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.Test;

class AzureErrorsTest {
  private static VicinalException of(RuntimeException failure) {
    return new AzureErrors("lake", "an identity").of("read a blob", failure);
  }

  @Test
  void tellsAMissingIdentityFromARefusedOneAndFromAnOutage() {
    VicinalException refused =
        of(new ClientAuthenticationException("AADSTS7000222: the key c2VjcmV0 expired", null));
    VicinalException outage =
        of(new ClientAuthenticationException("failed", null, new SocketTimeoutException()));

    assertThat(of(new CredentialUnavailableException("none")))
        .hasMessageContainingAll("no credentials", "azure.credentials-file");
    assertThat(refused).hasMessageContaining("AADSTS7000222").hasMessageNotContaining("c2VjcmV0");
    assertThat(refused.code()).isEqualTo(ErrorCode.STORAGE_FAILURE);
    assertThat(outage.code()).isEqualTo(ErrorCode.UNAVAILABLE);
  }
}
