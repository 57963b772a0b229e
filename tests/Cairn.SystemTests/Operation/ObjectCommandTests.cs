using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>The object commands in a shell, next to a real node that has generated its credentials.</summary>
[Trait("suite", "system")]
public sealed class ObjectCommandTests
{
    private const string Session = """
        set -exo pipefail
        exits() { local code=0; "${@:2}" || code=$?; [ $code = $1 ]; }
        cairn mb s3://site
        cairn sync public s3://site --exclude '*.tmp' --include=keep.tmp
        [ "$(cairn ls -r s3://site | cut -c32- | xargs)" = 'index.html keep.tmp media/film.mp4' ]
        cairn stat s3://site/index.html | grep -x 'content-type: text/html'
        cat public/media/film.mp4 | cairn cp - s3://site/piped
        exits 2 cairn mv s3://site/piped s3://site/
        exits 2 cairn sync s3://site/media s3://site --delete
        cairn mv s3://site/piped s3://site/moved
        cairn cat s3://site/moved | cmp - public/media/film.mp4
        [ "$(exits 4 cairn diff public s3://site | sort | xargs)" = 'only-in-source: skip.tmp only-in-target: moved' ]
        [ "$(cairn completion bash --line 'cairn ls s3://site/me')" = s3://site/media/ ]
        cairn rm -r s3://site --dry-run
        for pattern in ./media/ s3://site/media/ 'site/media/*' media; do
          exits 2 cairn rm -r s3://site --exclude "$pattern" --dry-run
        done
        exits 2 cairn mv -r public s3://site --exclude 'public/media/*'
        exits 2 cairn sync s3://site public --delete --exclude '/elsewhere/*'
        cairn rm -r s3://site --exclude media --dry-run --allow-unmatched-patterns
        cairn sync public s3://site --delete --exclude "$PWD/public/moved" --exclude skip.tmp
        cairn --no-cli-pager ls site --recursive --summarize | grep -x 'Total Objects: 4'
        exits 1 cairn cp -r 's3://site/*' copy
        cairn rm -r s3://site/mistyped --quiet 2>&1 | grep 'there is no object'
        cairn cp -r s3://site/media copy
        diff -r copy public/media
        cairn rb s3://site --force
        """;

    [Fact]
    public async Task A_session_needs_no_credentials_while_the_node_runs()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            Environment = new Dictionary<string, string> { ["CAIRN_ROOT_USER"] = "", ["CAIRN_ROOT_PASSWORD"] = "" },
        });
        using ScratchFolder home = new();
        Directory.CreateSymbolicLink(home.Combine("data"), Path.GetDirectoryName(node.DriveFolders[0])!);
        Payload.WriteFile(home.Combine("public", "media", "film.mp4"), 1, (16 << 20) + 1);
        Array.ForEach(["index.html", "keep.tmp", "skip.tmp"], name => Payload.WriteFile(home.Combine("public", name), 2, 10));
        ForeignProgram shell = new("/bin/bash", home.Location, new Dictionary<string, string>
        {
            ["PATH"] = $"{Path.GetDirectoryName(CairnExecutable.FilePath)}:/usr/bin:/bin",

            // The node speaks no SOCKS, so a command that used the proxy would fail.
            ["http_proxy"] = $"socks5://127.0.0.1:{node.Port}",
        });

        await shell.CallAsync("-c", $"cairn ready --wait 60 --endpoint {node.Endpoint}\n{Session}");

        await node.KillAsync();
        foreach (string command in (string[])["ls", "admin verdict"])
        {
            ProgramResult afterwards = await shell.RunAsync(["-c", $"cairn {command} --endpoint {node.Endpoint}"]);
            Assert.Matches("found no credentials.*CAIRN_CREDENTIALS_FILE", afterwards.Errors);
        }
    }
}
