package io.vicinal.server.s3;

import io.vicinal.api.VicinalException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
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
 * @param source what was expected, if there are none
 * @param origin where those came from that the store refuses
 */
public record S3Credentials(String source, String origin, AwsCredentialsProvider provider)
    implements AwsCredentialsProvider {
  /** Those of a file if there is one, which is an option of a section such as {@code lake.s3}. */
  public static S3Credentials of(
      String section, Optional<Path> file, Region region, Map<String, String> environment) {
    String option = section + ".credentials-file";
    if (file.isPresent()) {
      String source =
          "aws_access_key_id and aws_secret_access_key under [default] in %s (%s)"
              .formatted(file.get(), option);
      return new S3Credentials(
          source, file.get() + " (" + option + ")", () -> read(file.get(), source));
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
          "the node's AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ROLE_ARN",
          StsWebIdentityTokenFileCredentialsProvider.builder().stsClient(sts).build());
    }
    boolean inVariables =
        Stream.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")
            .noneMatch(name -> environment.getOrDefault(name, "").isBlank());
    return new S3Credentials(
        option + ", AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or a role",
        inVariables
            ? "the node's AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
            : "the AWS SDK's default chain (a profile or a role; " + option + " is not set)",
        DefaultCredentialsProvider.builder().build());
  }

  private static AwsCredentials read(Path file, String source) {
    if (!Files.isReadable(file)) {
      throw S3Errors.noCredentials(source, "the file is missing or unreadable");
    }
    Profile profile =
        ProfileFile.builder()
            .type(ProfileFile.Type.CREDENTIALS)
            .content(file)
            .build()
            .profile("default")
            .orElseThrow(() -> S3Errors.noCredentials(source, "the file has no [default]"));
    UnaryOperator<String> required =
        name ->
            profile.property(name).orElseThrow(() -> S3Errors.noCredentials(source, "no " + name));
    String id = required.apply("aws_access_key_id");
    String secret = required.apply("aws_secret_access_key");
    return profile
        .property("aws_session_token")
        .<AwsCredentials>map(token -> AwsSessionCredentials.create(id, secret, token))
        .orElseGet(() -> AwsBasicCredentials.create(id, secret));
  }

  @Override
  public AwsCredentials resolveCredentials() {
    try {
      return provider.resolveCredentials();
    } catch (VicinalException e) {
      throw e;
    } catch (RuntimeException e) {
      throw S3Errors.noCredentials(source, e);
    }
  }
}
