using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Containers;

/// <summary>The users, owners, folders and tools of the image that takes MinIO's place.</summary>
[Trait("suite", "release")]
[Collection(ContainersGroup.Name)]
public sealed class MinioImageTests(ContainerImages images)
{
    // "start" replaces the container and waits until it is ready. "user" prints the user of its first process.
    private const string Functions = """
        image=$1
        url=http://localhost:9000
        keys=(-e MINIO_ROOT_USER=tester -e MINIO_ROOT_PASSWORD=secret-of-tester)
        same() { [ "$1" = "$2" ] || { echo "expected '$1', found '$2'" >&2; exit 1; }; }
        inside() { docker exec store "$@"; }
        s3() { inside curl -fsSk --aws-sigv4 aws:amz:us-east-1:s3 -u tester:secret-of-tester \
          -H x-amz-content-sha256:UNSIGNED-PAYLOAD "$url/$1" "${@:2}"; }
        await() { inside curl -fsSk -o /dev/null --retry 180 --retry-delay 1 --retry-all-errors "$@"; }
        start() {
          docker rm -fv store
          docker run -d --name store "${keys[@]}" "$@"
          await "$url/minio/health/ready"
        }
        user() { inside sed -n 's/^Uid:\t\([0-9]*\)\t\1\t\1\t\1$/\1/p' /proc/1/status; }
        buckets() { s3 '' | grep -oP '(?<=<Name>)[^<]+' | grep -v cairn-tables | xargs; }
        logged() { docker logs store 2>&1 | grep -F -- "$1"; }

        """;

    [Theory]
    [InlineData("10001", "-v $PWD/new:/export -e MINIO_VOLUMES=/export/d{1...2} $image server")]
    [InlineData("10001", "--read-only --cap-drop ALL --cap-add={CHOWN,SETUID,SETGID} -v $PWD/new:/x $image server x")]
    [InlineData("10001", "-v kept:/bitnami $image")]
    [InlineData("4321", "--user 4321 -v kept:/data $image minio server /data")]
    [InlineData("0", "--cap-drop ALL -v kept:/data $image server /data")]
    [InlineData("0", "--cap-drop CHOWN -v $PWD/new:/data $image server /data")]
    public Task An_object_outlives_the_container_and_the_user_stays_the_same(string user, string service) => RunAsync(
        $"""
        start -e MINIO_DEFAULT_BUCKETS=files {service}
        same {user} "$(user)"
        [ {user} != 0 ] || logged 'runs as root'
        s3 files/note -X PUT -d hello
        start {service}
        same '{user} hello' "$(user) $(s3 files/note)"
        """);

    [Fact]
    public Task Folders_of_a_shell_become_buckets_once_and_the_stop_signal_reaches_the_server() => RunAsync(
        """
        script=$'mkdir -p /data/{documents/scans,photos,Bad_Name} &&\n/opt/bin/minio server /data\n'
        service=(-v "$PWD/new:/data" --entrypoint /bin/sh "$image" -c "$script")
        start "${service[@]}"
        same '10001 documents photos' "$(user) $(buckets)"
        same 'CapPrm: 0000000000000000' "$(inside cat /proc/1/task/1/status | grep CapPrm | xargs)"
        logged Bad_Name
        s3 photos -X DELETE
        start "${service[@]}"
        mkdir new/later
        s3 later --retry 180 --retry-delay 1 --retry-all-errors
        same 'documents later' "$(buckets)"
        docker stop -t 120 store
        same 0 "$(docker wait store)"
        """);

    [Fact]
    public Task Root_becomes_the_owner_of_an_existing_store_or_refuses_to_open_it() => RunAsync(
        """
        start --user 4321:4321 -v kept:/data "$image"
        start -v kept:/data "$image"
        same 4321 "$(user)"
        docker rm -f store
        docker run --name store --cap-drop SETUID -v kept:/data "$image" && exit 1
        logged 'user: "4321:4321"'
        """);

    [Theory]
    [InlineData("mkdir -p host/drive/{.minio.sys,photos}", "/host/drive", "MinIO")]
    [InlineData("mkdir -p host/drive/empty; touch host/drive/notes", "/host/drive", "neither empty")]
    [InlineData("mkdir -p host/target; ln -s target host/link", "/host/link", "chown")]
    [InlineData("mkdir -p host/target; ln -s target host/link", "/host/link/drive", "chown")]
    public Task Foreign_data_and_link_targets_are_unchanged(string setup, string drive, string message) => RunAsync(
        $$"""
        {{setup}}
        describe() { find host -printf '%p %U:%G %m\n' | sort; }
        before=$(describe)
        docker run --name store "${keys[@]}" -v "$PWD/host:/host" "$image" server {{drive}} && exit 1
        logged '{{message}}'
        same "$before" "$(describe)"
        """);

    [Fact]
    public async Task An_ordinary_user_serves_with_secrets_and_certificates_that_only_root_may_read()
    {
        DockerEngine engine = await images.GetEngineAsync();
        _ = new TestCertificate(Directory.CreateDirectory(Path.Combine(engine.Folder, "certs")).FullName);
        const string Commands = """
            mkdir secrets
            echo tester >secrets/access_key
            echo secret-of-tester >secrets/password
            echo "key:$(head -c 32 /dev/urandom | base64)" >secrets/kms_master_key
            chmod -R go= certs secrets
            keys=(-e MINIO_ROOT_PASSWORD_FILE=password -v "$PWD/secrets:/run/secrets:ro")
            url=https://localhost:443
            start -v "$PWD/certs:/root/.minio/certs:ro" "$image" server --address :443 /data
            s3 files -X PUT
            s3 files/note -X PUT -d hello -H x-amz-server-side-encryption:AES256
            same '10001 hello' "$(user) $(s3 files/note)"
            logged 'private.key, so the node reads it only at startup'
            """;
        await engine.CallAsync(Functions + Commands, images.Minio);
    }

    [Fact]
    public Task A_port_that_needs_root_keeps_a_new_store_root() => RunAsync(
        """
        url=http://localhost:80
        start --sysctl net.ipv4.ip_unprivileged_port_start=1024 "$image" server --address :80 /data
        logged 'only root may listen on port 80'
        """);

    [Fact]
    public Task The_scripts_and_variables_of_Bitnami_work_and_so_do_the_usual_health_checks() => RunAsync(
        """
        url=http://localhost:9100
        start --env=MINIO_{API_PORT_NUMBER=9100,CONSOLE_PORT_NUMBER=9101,DATA_DIR=/tmp} \
          -e MINIO_DEFAULT_BUCKETS=open:download,shut \
          --entrypoint /opt/bitnami/scripts/minio/entrypoint.sh "$image" /opt/bitnami/scripts/minio/run.sh
        logged 'is not known' && exit 1
        inside curl -f "$url/shut" && exit 1
        inside sh -exc '
          test -f /tmp/format.json
          wget -qO- localhost:9100/open | grep --quiet ListBucketResult
          wget --no-verbose --tries=1 --spider http://localhost:9100/minio/health/live
          timeout 60s bash -c ":> /dev/tcp/127.0.0.1/9101"
          nc -z localhost 9100
          pidof minio'
        docker run --rm -e MINIO_SCHEME=https "$image" 2>errors && exit 1
        grep /certs errors
        """);

    [Fact]
    public Task The_notices_and_the_SBOM_name_every_system_package() => RunAsync(
        """
        docker run --rm "$image" sh -exc '
          cd /usr/share/doc/cairn
          test -s /usr/share/common-licenses/GPL-2
          grep ^glibc= source-packages.txt
          for name in bash busybox coreutils netcat-traditional $(ls /var/lib/dpkg/status.d); do
            test -s "../$name/copyright"
            grep "^$name [0-9]" THIRD-PARTY-NOTICES.txt
            grep -F "/usr/share/doc/$name/copyright" sbom.cdx.json
          done'
        """);

    [Fact]
    public Task The_strict_image_needs_no_root_no_capabilities_and_no_writable_file_system() => RunAsync(
        """
        start --read-only --cap-drop ALL --security-opt no-new-privileges -v kept:/data "$2"
        s3 files -X PUT
        same 10001 "$(stat -c %u "/proc/$(docker inspect -f '{{.State.Pid}}' store)")"
        inside sh -c : && exit 1
        same files "$(buckets)"
        """);

    private async Task RunAsync(string commands)
    {
        DockerEngine engine = await images.GetEngineAsync();
        await engine.CallAsync(Functions + commands, images.Minio, images.Strict);
    }
}
