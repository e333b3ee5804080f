<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>quorate-cli-tests</artifactId>
  <packaging>pom</packaging>
  <name>Quorate cli tests</name>
  <description>Runs the integration tests of the module cli, so that no other module waits for them.</description>

  <properties>
    <cluster.test.threads>3</cluster.test.threads>
    <cli.directory>${maven.multiModuleProjectDirectory}/cli</cli.directory>
    <!-- Of the stores and placement drivers that tests start. -->
    <process.jars>${cli.directory}/target/quorate-cli-${project.version}.jar${path.separator}${cli.directory}/target/lib/*</process.jars>
    <!-- They end before early compilation pays. The launcher has no leak detection either. -->
    <process.jvm.options>${quick.jvm.options} -XX:CompileThresholdScaling=1 -XX:+UseSerialGC -Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled</process.jvm.options>
    <process.class.list>${cli.directory}/target/tests.classlist</process.class.list>
    <process.classes>${cli.directory}/target/tests.jsa</process.classes>
  </properties>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-cli</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-datamove</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.jclouds.api</groupId><artifactId>s3</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Class data for the many processes that the tests start. They start sooner with a static archive than with a dynamic one. -->
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <configuration>
          <skip>${skipTests}</skip>
          <executable>${java.home}/bin/java</executable>
          <!-- In milliseconds. A server that never becomes ready fails the build. -->
          <timeout>300000</timeout>
        </configuration>
        <executions>
          <execution>
            <id>class-list</id><phase>pre-integration-test</phase><goals><goal>exec</goal></goals>
            <configuration>
              <commandlineArgs>${process.jvm.options} ${jvm.native.access} -Xmx1g "--class-path=${process.jars}${path.separator}${cli.directory}/target/test-classes" "-XX:DumpLoadedClassList=${process.class.list}" io.quorate.cli.TrainingRun "${project.build.directory}/training"</commandlineArgs>
            </configuration>
          </execution>
          <execution>
            <id>class-data</id><phase>pre-integration-test</phase><goals><goal>exec</goal></goals>
            <configuration>
              <commandlineArgs>-Xshare:dump -Xlog:disable -Xlog:all=error "--class-path=${process.jars}" "-XX:SharedClassListFile=${process.class.list}" "-XX:SharedArchiveFile=${process.classes}"</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <testClassesDirectory>${cli.directory}/target/test-classes</testClassesDirectory>
          <workingDirectory>${cli.directory}</workingDirectory>
          <includes><include>**/*IT.java</include></includes>
          <failIfNoTests>true</failIfNoTests>
          <!-- The same order on every file system. -->
          <runOrder>alphabetical</runOrder>
          <systemPropertyVariables>
            <quorate.process.attached>true</quorate.process.attached>
            <quorate.process.classes>${process.classes}</quorate.process.classes>
            <quorate.process.options>${process.jvm.options} --class-path=${process.jars} -XX:SharedArchiveFile=${process.classes} -Xlog:cds*=off -Dquorate.native.directory=${cli.directory}/target/native</quorate.process.options>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
