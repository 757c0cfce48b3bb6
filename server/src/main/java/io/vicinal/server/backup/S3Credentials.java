package io.vicinal.server.backup;

import io.vicinal.server.config.Options;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;

/**
 * Where the keys of the store come from. They are renewed without a restart.
 *
 * @param source for messages
 */
record S3Credentials(String source, AwsCredentialsProvider provider)
    implements AwsCredentialsProvider {
  static S3Credentials of(Optional<Path> file, Region region, Map<String, String> environment) {
    String option = Options.BACKUPS_S3_CREDENTIALS_FILE.key();
    if (file.isPresent()) {
      return new S3Credentials(
          "aws_access_key_id and aws_secret_access_key under [default] in "
              + file.get()
              + " ("
              + option
              + ")",
          () -> read(file.get()));
    }
    if (environment.containsKey("AWS_WEB_IDENTITY_TOKEN_FILE")
        && !environment.containsKey("AWS_ACCESS_KEY_ID")) {
      // The default chain would hide a refusal, and go on to the role of the machine.
      StsClient sts =
          StsClient.builder()
              .region(region)
              .httpClientBuilder(UrlConnectionHttpClient.builder())
              .credentialsProvider(AnonymousCredentialsProvider.create())
              .build();
      return new S3Credentials(
          "a token in AWS_WEB_IDENTITY_TOKEN_FILE that may assume AWS_ROLE_ARN",
          StsWebIdentityTokenFileCredentialsProvider.builder().stsClient(sts).build());
    }
    return new S3Credentials(
        option + ", AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or a role",
        DefaultCredentialsProvider.builder().build());
  }

  private static AwsCredentials read(Path file) {
    Profile profile =
        ProfileFile.builder()
            .type(ProfileFile.Type.CREDENTIALS)
            .content(file)
            .build()
            .profile("default")
            .orElseThrow();
    String id = profile.property("aws_access_key_id").orElseThrow();
    String secret = profile.property("aws_secret_access_key").orElseThrow();
    return profile
        .property("aws_session_token")
        .<AwsCredentials>map(token -> AwsSessionCredentials.create(id, secret, token))
        .orElseGet(() -> AwsBasicCredentials.create(id, secret));
  }

  @Override
  public AwsCredentials resolveCredentials() {
    try {
      return provider.resolveCredentials();
    } catch (RuntimeException e) {
      throw S3Errors.noCredentials(source, e);
    }
  }
}
