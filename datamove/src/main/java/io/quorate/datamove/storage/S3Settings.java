package io.quorate.datamove.storage;

import io.quorate.client.transport.TlsConfig;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;

/**
 * How to reach an S3 server. Nothing here asks the metadata service of a cloud unless
 * {@code instanceRole} is set.
 *
 * @param endpoint address of a server other than AWS, which then has the bucket in the path of its
 *     URLs
 * @param region overrides the usual variables and the profile
 * @param instanceRole whether to use the role of the EC2 instance or container
 * @param authorities PEM file with the authorities to trust; absent: those of the JVM
 */
public record S3Settings(
    Optional<URI> endpoint,
    Optional<String> region,
    boolean instanceRole,
    Optional<Path> authorities) {
  private static final int TRIES = 8;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration TRY_TIMEOUT = Duration.ofMinutes(2);

  /** Creates settings that trust the authorities of the JVM. */
  public S3Settings(Optional<URI> endpoint, Optional<String> region, boolean instanceRole) {
    this(endpoint, region, instanceRole, Optional.empty());
  }

  /** Opens a place in a bucket. */
  public FileStorage open(S3Location location) {
    return open(location, line -> {});
  }

  /**
   * Opens a place in a bucket.
   *
   * @param lines receives the reason of each retry while the server is unavailable
   */
  public FileStorage open(S3Location location, Consumer<String> lines) {
    return new S3Storage(new S3Requests(client(), location.bucket(), lines), location);
  }

  private S3Client client() {
    S3ClientBuilder builder = S3Client.builder()
        .httpClientBuilder(http())
        .credentialsProvider(credentials())
        .region(findRegion())
        // The mode "auto" would ask the metadata service.
        .defaultsMode(DefaultsMode.STANDARD)
        // Servers other than AWS support neither the newer checksums nor chunked uploads reliably.
        // Uploads carry Content-MD5 instead.
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false)
            .pathStyleAccessEnabled(endpoint.isPresent())
            .build())
        .overrideConfiguration(all -> all.apiCallAttemptTimeout(TRY_TIMEOUT)
            .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                .maxAttempts(TRIES)
                .build()));
    endpoint.ifPresent(builder::endpointOverride);
    return builder.build();
  }

  private UrlConnectionHttpClient.Builder http() {
    UrlConnectionHttpClient.Builder http = UrlConnectionHttpClient.builder()
        .connectionTimeout(CONNECT_TIMEOUT)
        .socketTimeout(READ_TIMEOUT);
    authorities
        .map(TlsConfig::trustManager)
        .ifPresent(trusted -> http.tlsTrustManagersProvider(() -> new TrustManager[] {trusted}));
    return http;
  }

  /**
   * The SDK's own provider would ask the metadata service for the region, and ignore the
   * authorities.
   */
  private AwsCredentialsProvider webIdentity() {
    AwsCredentialsProvider role = StsWebIdentityTokenFileCredentialsProvider.builder()
        .stsClient(StsClient.builder()
            .httpClientBuilder(http())
            .credentialsProvider(AnonymousCredentialsProvider.create())
            .region(findRegion())
            .defaultsMode(DefaultsMode.STANDARD)
            .build())
        .build();
    try {
      role.resolveCredentials();
      return role;
    } catch (SdkException | IllegalStateException | UncheckedIOException e) {
      throw new StorageException(
          "cannot assume the role of AWS_ROLE_ARN with the token in AWS_WEB_IDENTITY_TOKEN_FILE: "
              + e.getMessage(),
          e);
    }
  }

  private AwsCredentialsProvider credentials() {
    boolean hasKey = SdkSystemSetting.AWS_ACCESS_KEY_ID.getStringValue().isPresent();
    if (!hasKey && SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isPresent()) {
      return webIdentity();
    }
    List<AwsCredentialsProvider> sources = new ArrayList<>(List.of(
        SystemPropertyCredentialsProvider.create(),
        EnvironmentVariableCredentialsProvider.create(),
        ProfileCredentialsProvider.create()));
    if (instanceRole) {
      sources.add(ContainerCredentialsProvider.builder().build());
      sources.add(InstanceProfileCredentialsProvider.create());
    }
    AwsCredentialsProvider chain =
        AwsCredentialsProviderChain.builder().credentialsProviders(sources).build();
    try {
      chain.resolveCredentials();
    } catch (SdkClientException e) {
      throw new IllegalArgumentException(
          "no credentials for S3 found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ROLE_ARN, or AWS_PROFILE; --s3-instance-role uses the role of an EC2 instance or container",
          e);
    }
    return chain;
  }

  private Region findRegion() {
    if (region.isPresent()) {
      return Region.of(region.get());
    }
    try {
      return new AwsRegionProviderChain(
              new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
          .getRegion();
    } catch (SdkClientException e) {
      if (endpoint.isPresent()) {
        // Most other servers have one region and accept any name.
        return Region.US_EAST_1;
      }
      throw new IllegalArgumentException(
          "the region of the bucket is unknown: set --s3-region or AWS_REGION", e);
    }
  }
}
