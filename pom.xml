<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.quorate</groupId>
  <artifactId>quorate</artifactId>
  <version>0.10.0</version>
  <packaging>pom</packaging>
  <name>Quorate</name>
  <description>etcd's data model on an ordered keyspace that is split into Raft groups.</description>

  <modules>
    <module>runtime</module>
    <module>proto</module>
    <module>raft</module>
    <module>region</module>
    <module>placement-driver</module>
    <module>client-sdk</module>
    <module>gateway</module>
    <module>store-node</module>
    <module>server</module>
    <module>history-checker</module>
    <module>embedded</module>
    <module>console</module>
    <module>datamove</module>
    <module>cli</module>
    <module>bench</module>
    <module>lab</module>
    <module>spring-boot-starter</module>
    <module>shaded</module>
    <module>bom</module>
    <module>distribution</module>
    <module>tests</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>

    <spring-security.version>7.2.1</spring-security.version>
    <gson.version>2.15.0</gson.version>
    <grpc.version>1.86.0</grpc.version>
    <!-- The version of gRPC itself. Code from protoc 4 would not run in programs that have this one. -->
    <protobuf.version>3.25.9</protobuf.version>
    <jraft.version>1.4.1</jraft.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <caffeine.version>3.3.1</caffeine.version>
    <micrometer.version>1.18.1</micrometer.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <jspecify.version>1.0.1</jspecify.version>
    <awssdk.version>2.61.10</awssdk.version>
    <!-- Tests only: an S3 server. -->
    <s3proxy.version>4.4.0</s3proxy.version>
    <picocli.version>4.7.7</picocli.version>
    <jackson.version>2.23.1</jackson.version>
    <jackson3.version>3.3.1</jackson3.version>
    <kafka.version>4.4.0</kafka.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <pcollections.version>6.0.0</pcollections.version>
    <jmh.version>1.37</jmh.version>
    <ycsb.version>0.17.0</ycsb.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <junit.version>5.14.5</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <archunit.version>1.5.1</archunit.version>
    <lincheck.version>3.7</lincheck.version>
    <playwright.version>1.66.1</playwright.version>
    <!-- Tests only: etcd's Java client, and the netty of its Vert.x. -->
    <jetcd.version>0.8.7</jetcd.version>
    <jetcd.netty.version>4.2.22.Final</jetcd.netty.version>

    <jvm.native.access>--enable-native-access=ALL-UNNAMED</jvm.native.access>
    <!-- The launcher turns this off: a warning that a newer JDK adds must not stop a user's first start. -->
    <maven.compiler.failOnWarning>true</maven.compiler.failOnWarning>
    <errorprone.skip>false</errorprone.skip>
    <!-- Failsafe does not read skipTests, so "mvn install -DskipTests" would run the simulations. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- JVMs of tests live for seconds or minutes, in which the optimizing compiler costs more time than it saves.
         Without that compiler the default code cache is only 48 MiB. A full one ends the JVM, so the size is set here and in .mvn.
         With a variable number of threads, the compiler reads the free memory after each method. -->
    <short.lived.jvm.options>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:CICompilerCount=1 -XX:-UseDynamicNumberOfCompilerThreads -XX:MetaspaceSize=160m -XX:+UseSerialGC</short.lived.jvm.options>
    <test.heap>1g</test.heap>
    <!-- Of each test that has no @Timeout. Raise it for a run with more seeds or minutes. -->
    <test.timeout>15m</test.timeout>
    <test.jvm.options>-Xms384m -Xmx${test.heap} ${short.lived.jvm.options}</test.jvm.options>
    <!-- Classes of simulations or cluster tests that run at the same time in one JVM. A class that inspects or changes the whole JVM
         needs JUnit's @Isolated. -->
    <test.threads>2</test.threads>
    <!-- Set by the profile coverage. -->
    <argLine/>
    <!-- Profile release: how the published POM is made (flatten-maven-plugin). -->
    <flatten.mode>ossrh</flatten.mode>
    <flatten.dependencies>direct</flatten.dependencies>
    <deploy.skip>true</deploy.skip>
  </properties>

  <repositories>
    <repository>
      <!-- Holds the parent POM of jraft-core, which its publisher left out of Maven Central, and the public signatures of the
           releases (io.quorate.api, written by build/api-baseline). -->
      <id>quorate-build</id>
      <url>file://${maven.multiModuleProjectDirectory}/build/repository</url>
      <snapshots><enabled>false</enabled></snapshots>
    </repository>
  </repositories>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>1.17.1</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>2.7</version></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-bom</artifactId><version>${micrometer.version}</version><type>pom</type><scope>import</scope></dependency>

      <dependency><groupId>io.quorate</groupId><artifactId>quorate-runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-raft</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-placement-driver</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-client-sdk</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-store-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-cli</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-bench</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-lab</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-history-checker</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-console</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-datamove</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-datamove</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>

      <!-- Without annotations for Android and old JDKs. Google's messages stay: programs may use them through the SDK. -->
      <dependency>
        <groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId><version>${grpc.version}</version>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId><version>${grpc.version}</version>
        <exclusions>
          <exclusion><groupId>com.google.android</groupId><artifactId>annotations</artifactId></exclusion>
          <exclusion><groupId>org.codehaus.mojo</groupId><artifactId>animal-sniffer-annotations</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId><artifactId>grpc-util</artifactId><version>${grpc.version}</version>
        <exclusions>
          <exclusion><groupId>com.google.android</groupId><artifactId>annotations</artifactId></exclusion>
          <exclusion><groupId>org.codehaus.mojo</groupId><artifactId>animal-sniffer-annotations</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId><version>${grpc.version}</version>
        <exclusions><exclusion><groupId>org.codehaus.mojo</groupId><artifactId>animal-sniffer-annotations</artifactId></exclusion></exclusions>
      </dependency>

      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>org.springframework.security</groupId><artifactId>spring-security-crypto</artifactId><version>${spring-security.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><version>${opentelemetry.version}</version></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-trace</artifactId><version>${opentelemetry.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>s3</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <!-- The client of the JDK is enough. -->
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${awssdk.version}</version></dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sts</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.gaul</groupId>
        <artifactId>s3proxy</artifactId>
        <version>${s3proxy.version}</version>
        <exclusions>
          <!-- Only its store in files is used. -->
          <exclusion><groupId>com.azure</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.github.openstack4j.core</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.github.openstack4j.core.connectors</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.google.cloud</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.google.guava</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.google.jimfs</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>org.apache.sshd</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>args4j</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-clients</artifactId>
        <version>${kafka.version}</version>
        <exclusions>
          <!-- 10 MB of native libraries for compression types that the command does not offer. -->
          <exclusion><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></exclusion>
          <exclusion><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></exclusion>
          <exclusion><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>2.22.0</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>3.22.0</version></dependency>
      <dependency>
        <groupId>site.ycsb</groupId><artifactId>core</artifactId><version>${ycsb.version}</version>
        <exclusions>
          <!-- YCSB's exporters use only jackson-core-asl. -->
          <exclusion><groupId>org.codehaus.jackson</groupId><artifactId>jackson-mapper-asl</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>org.jetbrains.lincheck</groupId><artifactId>lincheck</artifactId><version>${lincheck.version}</version></dependency>
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>${jetcd.version}</version></dependency>
      <dependency><groupId>com.microsoft.playwright</groupId><artifactId>playwright</artifactId><version>${playwright.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency>
        <groupId>com.alipay.sofa</groupId>
        <artifactId>jraft-core</artifactId>
        <version>${jraft.version}</version>
        <exclusions>
          <!-- Replaced by module raft, or not needed at run time (docs/jraft.md). -->
          <exclusion><groupId>com.alipay.sofa</groupId><artifactId>bolt</artifactId></exclusion>
          <exclusion><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId></exclusion>
          <exclusion><groupId>com.lmax</groupId><artifactId>disruptor</artifactId></exclusion>
          <exclusion><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></exclusion>
          <exclusion><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId></exclusion>
        </exclusions>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version><configuration><skip>${deploy.skip}</skip></configuration></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
          <configuration><archive><manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest></archive></configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
          <configuration>
            <compilerArgs><arg>-Xlint:all,-processing,-serial,-options</arg></compilerArgs>
            <!-- A module that needs an annotation processor names it. -->
            <proc>none</proc>
          </configuration>
          <executions>
            <execution>
              <!-- Error Prone and NullAway take several times as long as the compiler, so only "verify" runs them. -->
              <id>error-prone</id><phase>pre-integration-test</phase><goals><goal>testCompile</goal></goals>
              <configuration>
                <skip>${errorprone.skip}</skip>
                <compileSourceRoots>
                  <root>${project.build.sourceDirectory}</root>
                  <root>${project.build.testSourceDirectory}</root>
                </compileSourceRoots>
                <outputDirectory>${project.build.directory}/checked-classes</outputDirectory>
                <proc>none</proc>
                <annotationProcessorPaths combine.self="override">
                  <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                  <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                </annotationProcessorPaths>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <!-- InlineMeSuggester's annotation would be a dependency of every user. InvalidBlockTag rejects Javadoc's tag "hidden". -->
                  <arg>-Xplugin:ErrorProne -Xep:DefaultLocale:WARN -Xep:InlineMeSuggester:OFF -Xep:InvalidBlockTag:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</arg>
                </compilerArgs>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>5.1.14</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <argLine>@{argLine} ${jvm.native.access} ${test.jvm.options} -Djunit.jupiter.execution.timeout.default=${test.timeout}</argLine>
            <includes>
              <include>**/*Test.java</include>
              <include>**/*Script.java</include>
            </includes>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <includes>
              <include>**/*Simulation.java</include>
              <include>**/*Properties.java</include>
            </includes>
            <properties>
              <configurationParameters>
                junit.jupiter.execution.parallel.enabled = true
                junit.jupiter.execution.parallel.mode.classes.default = concurrent
                junit.jupiter.execution.parallel.config.strategy = fixed
                junit.jupiter.execution.parallel.config.fixed.parallelism = ${test.threads}
                junit.jupiter.execution.parallel.config.fixed.max-pool-size = ${test.threads}
              </configurationParameters>
            </properties>
            <argLine>@{argLine} ${jvm.native.access} ${test.jvm.options} -Djunit.jupiter.execution.timeout.default=${test.timeout}</argLine>
          </configuration>
          <executions>
            <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.jacoco</groupId><artifactId>jacoco-maven-plugin</artifactId><version>0.8.16</version>
          <executions>
            <execution><id>agent</id><goals><goal>prepare-agent</goal></goals></execution>
            <execution><id>report</id><phase>verify</phase><goals><goal>report</goal></goals></execution>
          </executions>
        </plugin>
        <plugin>
          <!-- Fails the build where a program written against a release would no longer compile or link. -->
          <groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp-maven-plugin</artifactId><version>1.1.0</version>
          <configuration>
            <parameter>
              <accessModifier>protected</accessModifier>
              <onlyModified>true</onlyModified>
              <ignoreMissingClasses>true</ignoreMissingClasses>
              <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
              <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
              <overrideCompatibilityChangeParameters>
                <!-- Wrongly reported for new classes that inherit a default method. A new abstract method fails for its own interface. -->
                <overrideCompatibilityChangeParameter><compatibilityChange>METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE</compatibilityChange><binaryCompatible>true</binaryCompatible><sourceCompatible>true</sourceCompatible></overrideCompatibilityChangeParameter>
                <!-- A new default method can only clash in a class that inherits two of the same signature. -->
                <overrideCompatibilityChangeParameter><compatibilityChange>METHOD_ABSTRACT_NOW_DEFAULT</compatibilityChange><binaryCompatible>true</binaryCompatible><sourceCompatible>true</sourceCompatible></overrideCompatibilityChangeParameter>
                <overrideCompatibilityChangeParameter><compatibilityChange>METHOD_NEW_DEFAULT</compatibilityChange><binaryCompatible>true</binaryCompatible><sourceCompatible>true</sourceCompatible></overrideCompatibilityChangeParameter>
              </overrideCompatibilityChangeParameters>
              <skipXmlReport>true</skipXmlReport>
              <skipHtmlReport>true</skipHtmlReport>
              <skipMarkdownReport>true</skipMarkdownReport>
            </parameter>
          </configuration>
          <executions>
            <execution>
              <phase>verify</phase><goals><goal>cmp</goal></goals>
              <configuration>
                <oldVersion>
                  <dependency><groupId>io.quorate.api</groupId><artifactId>${project.artifactId}</artifactId><version>37b7c5f8</version></dependency>
                </oldVersion>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version>
          <configuration>
            <java>
              <includes>
                <include>src/main/java/**/*.java</include>
                <include>src/test/java/**/*.java</include>
              </includes>
              <palantirJavaFormat><version>2.103.0</version><style>GOOGLE</style><formatJavadoc>true</formatJavadoc></palantirJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
          <executions>
            <execution><phase>verify</phase><goals><goal>check</goal></goals></execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version>
          <executions>
            <execution>
              <id>house-rules</id>
              <goals><goal>enforce</goal></goals>
              <configuration>
                <rules>
                  <requireJavaVersion><version>[25,)</version></requireJavaVersion>
                  <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
                  <banDuplicatePomDependencyVersions/>
                </rules>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId></plugin>
      <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId></plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Leaves out the tests that "mvn test" has run. -->
      <id>after-test</id>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
              <configuration><skip>true</skip></configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Runs the tests that "mvn verify" leaves out, and nothing else. They need etcd, etcdctl, Chromium and promtool. -->
      <id>cluster-tests</id>
      <properties>
        <errorprone.skip>true</errorprone.skip>
        <japicmp.skip>true</japicmp.skip>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
              <configuration><skip>true</skip></configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
              <configuration><includes><include>**/*IT.java</include></includes></configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Records which lines the tests run. build/coverage joins the reports of all modules. -->
      <id>coverage</id>
      <build>
        <plugins>
          <plugin><groupId>org.jacoco</groupId><artifactId>jacoco-maven-plugin</artifactId></plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Artifacts fit for a repository; build/release uses it. -->
      <id>release</id>
      <properties><deploy.skip>false</deploy.skip></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId><version>3.5.0</version>
            <executions><execution><id>sources</id><goals><goal>jar-no-fork</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version>
            <configuration>
              <doclint>none</doclint><quiet>true</quiet><notimestamp>true</notimestamp>
              <!-- The packages with API; ApiLineTest checks the list. Their internal types have the tag hidden. -->
              <sourceFileIncludes>
                <sourceFileInclude>io/quorate/api/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/auth/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/client/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/client/backup/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/client/changes/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/client/lease/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/client/placement/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/client/recipe/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/client/retry/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/client/store/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/client/trace/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/client/transport/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/client/txn/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/client/typed/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/client/watch/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/datamove/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/datamove/archive/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/datamove/backup/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/datamove/etcd/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/datamove/feed/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/datamove/migrate/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/datamove/mirror/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/datamove/sink/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/datamove/storage/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/datamove/transfer/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/embedded/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/embedded/junit/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/model/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/placement/node/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/raft/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/raft/host/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/raft/storage/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/raft/transport/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/spring/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/store/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/trace/*.java</sourceFileInclude>
              </sourceFileIncludes>
            </configuration>
            <executions><execution><id>javadoc</id><goals><goal>jar</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <!-- POMs without parent, so without its build repositories. -->
            <groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId><version>1.10.2</version>
            <configuration>
              <flattenMode>${flatten.mode}</flattenMode>
              <flattenDependencyMode>${flatten.dependencies}</flattenDependencyMode>
              <updatePomFile>true</updatePomFile>
              <pomElements><repositories>remove</repositories><properties>remove</properties></pomElements>
            </configuration>
            <executions>
              <execution><id>flatten</id><phase>process-resources</phase><goals><goal>flatten</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
