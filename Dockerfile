# One image for every route set; TWINBOX_ROUTES selects what a process runs.
# Build it in the unpacked archive, or in the source folder after mvn package -DskipTests:
#   docker build --pull --build-arg BASE=eclipse-temurin:25-jre-noble@sha256:... -t twinbox .
# BASE is any image with `java`, 25 or newer, on the path. Pin it by digest: tags move.
ARG BASE

# Separate layers, because the libraries change less often than the program.
FROM ${BASE} AS layers
WORKDIR /build
COPY target/twinbox.jar twinbox.jar
RUN ["java", "-Djarmode=tools", "-jar", "twinbox.jar", "extract", "--layers", "--destination", "layers"]

FROM ${BASE}
WORKDIR /opt/twinbox
COPY --from=layers /build/layers/dependencies/ ./
COPY --from=layers /build/layers/spring-boot-loader/ ./
COPY --from=layers /build/layers/snapshot-dependencies/ ./
COPY --from=layers /build/layers/application/ ./
# This takes several minutes if the build emulates another processor.
COPY src/main/bin/write-aot-cache ./
RUN ./write-aot-cache java /opt/twinbox/twinbox.jar /opt/twinbox/twinbox.aot

COPY src/main/bin/twinbox bin/
ENV PATH=/opt/twinbox/bin:$PATH

# Any uid works. Twinbox writes to /tmp only, which can be a small emptyDir.
USER 10001:10001
# To change these Java options, set JDK_JAVA_OPTIONS yourself. JAVA_TOOL_OPTIONS can add options, but not override these.
# -XX:-UseBASE64Intrinsics avoids CVE-2026-114938 if the base image lacks the fix.
# Ten times the usual Tier4 thresholds keep the optimising compiler away from most code that only runs at the start.
ENV TWINBOX_TOPIC_DIR=/etc/twinbox/topic \
    JDK_JAVA_OPTIONS="-XX:AOTCache=/opt/twinbox/twinbox.aot -Xlog:cds=off -Xlog:aot=off --sun-misc-unsafe-memory-access=allow -XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError -XX:-UsePerfData -XX:-UseBASE64Intrinsics -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000"
EXPOSE 8080 8081
ENTRYPOINT ["java", "-jar", "/opt/twinbox/twinbox.jar"]
