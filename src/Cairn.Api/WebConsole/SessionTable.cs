using Cairn.Api.Admin;
using Cairn.Client.Admin;

namespace Cairn.Api.WebConsole;

/// <summary>What there is below /session on the port of the web console. Nobody needs a right to sign in and out.</summary>
internal static class SessionTable
{
    public static readonly AdminOperation[] Rows =
    [
        new("SignIn", "POST", AdminPaths.Session, AdminTable.NoAction, SessionOperations.SignInAsync),
        new("GetSession", "GET", AdminPaths.Session, AdminTable.NoAction, SessionOperations.GetAsync),
        new("SignOut", "DELETE", AdminPaths.Session, AdminTable.NoAction, SessionOperations.SignOutAsync),
        new("GetStore", "GET", AdminPaths.SessionStore, AdminTable.NoAction, SessionOperations.GetStoreAsync),
        new("ListProviders", "GET", AdminPaths.SessionOpenId, AdminTable.NoAction, OpenIdOperations.ListAsync),
        new("BeginOpenIdSignIn", "POST", AdminPaths.SessionOpenId, AdminTable.NoAction, OpenIdOperations.BeginAsync),
        new("SignInWithOpenId", "POST", AdminPaths.SessionOpenIdFinish, AdminTable.NoAction, OpenIdOperations.FinishAsync),
    ];
}
