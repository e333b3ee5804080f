<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate-shaded</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>quorate-client-sdk-shaded</artifactId>
  <name>Quorate client-sdk, shaded</name>
  <description>The Java client with its own gRPC, protobuf and Guava.</description>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-client-sdk</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <artifactSet>
            <includes>
              <include>io.quorate:*</include>
              <include>io.grpc:*</include>
              <include>io.perfmark:*</include>
              <include>com.google.api.grpc:*</include>
              <include>com.google.code.gson:*</include>
              <include>com.google.errorprone:*</include>
              <include>com.google.guava:*</include>
              <include>com.google.j2objc:*</include>
              <include>com.google.protobuf:*</include>
              <include>org.pcollections:*</include>
            </includes>
          </artifactSet>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
